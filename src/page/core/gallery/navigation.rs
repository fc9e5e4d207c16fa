//! Opens and closes the gallery and its pages, and keeps the browser's history in step.
//!
//! The cards and each page get an entry in that history, so Back leaves them, and returns to them from a story. The
//! page's own ways out go back too, so that they leave no entries behind. If the user came by an address instead, the
//! entries before it are unknown, and leaving rewrites the current one.

use crate::effect::Effect;
use crate::gallery::{FIELD, LIST, OpenGallery, address};
use crate::model::Model;
use crate::notices::Notice;
use crate::startup::update::entry_of_tab;
use crate::storage::format;
use crate::workers::pool::Job;
use compare::measured::TABLES;

impl Model {
    /// Opens the gallery and pauses the playback, or closes it and resumes the playback.
    pub fn show_gallery(&mut self, open: bool) {
        if open && self.gallery.is_none() {
            self.push_history();
            self.gallery.top = 0;
            self.cover_run().follows_run = true;
            self.show_gallery_address();
        } else if !open && let Some(gallery) = self.uncover_run() {
            if gallery.follows_run {
                self.emit(Effect::GoBack(1 + u8::from(gallery.follows_cards)));
                self.show_title();
            } else {
                self.show_address();
                self.remember_tab();
            }
        }
    }

    /// Opens a table or a guide, by its index.
    pub fn open_gallery_page(&mut self, index: usize) {
        let shown = self.gallery.as_ref().map(|gallery| gallery.table);
        match shown {
            None => {
                self.push_history();
                self.cover_run().follows_run = true;
            }
            Some(None) => {
                self.emit(Effect::PushHistory);
                self.cover_run().follows_cards = true;
            }
            Some(Some(_)) => {}
        }
        self.turn_to(Some(index));
    }

    /// Returns from a table or a guide to the cards.
    pub fn close_gallery_page(&mut self) {
        let Some(gallery) = &mut self.gallery.open else { return };
        if std::mem::take(&mut gallery.follows_cards) {
            self.emit(Effect::GoBack(1));
        }
        self.turn_to(None);
        self.emit(Effect::Scroll(LIST, self.gallery.top));
    }

    /// The address bar has an address of the gallery.
    pub fn follow_gallery_address(&mut self, fragment: &str) {
        let page = match address::page_at(fragment) {
            Ok(page) => page,
            Err(sentence) => {
                // The gallery would hide the notice. The address stays, so that the user can correct it.
                self.uncover_run();
                self.show_title();
                return self.notify(Notice::alert(sentence));
            }
        };
        if self.gallery.as_ref().is_some_and(|gallery| gallery.table == page) {
            return;
        }

        // Back from a story returns to the search that has found it.
        let query = self.gallery.is_none().then(|| self.gallery.last_search.clone());
        let gallery = self.cover_run();
        gallery.follows_run &= std::mem::take(&mut gallery.follows_cards) && page.is_none();
        if let Some(query) = query {
            gallery.query.clone_from(&query);
            self.emit(Effect::SetField(FIELD, query));
        }
        self.notices.withdraw(|notice| notice.alert);
        self.turn_to(page);
        self.emit(Effect::Scroll(LIST, self.gallery.top));
    }

    /// The browser has returned to an entry that showed `visit`. If that is the run below the gallery, the gallery
    /// closes, and the result is true.
    pub fn return_below_gallery(&mut self, visit: &str) -> bool {
        let visited = entry_of_tab(visit).and_then(|tab| format::decode(&tab.value).ok());
        let is_below = self.gallery.is_some()
            && visited.is_some_and(|run| run.is_same_work(&self.as_saved(0)));
        if is_below {
            self.uncover_run();
            self.show_title();
        }
        is_below
    }

    /// Closes the gallery because another scenario is opened, which sets the address.
    pub fn leave_gallery(&mut self) -> Option<OpenGallery> {
        self.stop_measuring();
        let gallery = self.gallery.open.take()?;
        self.gallery.last_search.clone_from(&gallery.query);
        Some(gallery)
    }

    /// The gallery, which is opened if it is closed.
    fn cover_run(&mut self) -> &mut OpenGallery {
        let mut resume = false;
        if self.gallery.is_none() {
            // This resumes a playback that the menu has paused.
            self.close_menu();
            resume = self.playback.is_playing();
            self.set_playing(false);
            if catalogue::CARDS.iter().any(|card| card.entry().is_none()) {
                self.emit(Effect::LoadPatterns);
            }
            self.thumbnails.retry();
        }
        self.gallery.open.get_or_insert(OpenGallery { resume, ..OpenGallery::default() })
    }

    fn uncover_run(&mut self) -> Option<OpenGallery> {
        let gallery = self.leave_gallery()?;
        if gallery.resume {
            self.set_playing(true);
        }
        Some(gallery)
    }

    /// Shows a page or the cards, and has the unknown cells of a table measured.
    fn turn_to(&mut self, page: Option<usize>) {
        self.stop_measuring();
        self.cover_run().table = page;
        self.show_gallery_address();

        let table = page.filter(|index| *index < TABLES.len());
        let left = table.map_or(0, |index| self.tables.get_or_add(index).left());
        if left > 0 {
            self.emit(Effect::StartWorkers(Job::Tables, left));
        }
    }

    fn show_gallery_address(&mut self) {
        let page = self.gallery.as_ref().and_then(|gallery| gallery.table);
        self.emit(Effect::SetFragment(Some(address::fragment(page))));
        self.show_title();
    }
}
