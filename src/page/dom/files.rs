//! Files for the user: addresses for generated files, conversion of pictures to pixels, and copying
//! pictures.
//!
//! Nothing is sent to a server: the addresses are only valid in this tab.

use crate::dom::{browser, clipboard};
use gloo_timers::callback::Timeout;
use js_sys::{Array, Function, Promise, Uint8Array};
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{
    Blob, BlobPropertyBag, CanvasRenderingContext2d, HtmlCanvasElement, HtmlElement,
    HtmlImageElement, Url,
};
use yew::Callback;

/// Pixels per unit of a converted picture, so that it looks sharp on high-resolution screens.
const SCALE: f64 = 2.0;

/// The media type of converted pictures.
const PNG: &str = "image/png";

/// How long the address of a download stays valid. Browsers do not say when they have read it.
const DOWNLOAD_MS: u32 = 60_000;

/// Creates an address for a file.
fn hold(bytes: &[u8], kind: &str) -> Option<String> {
    let options = BlobPropertyBag::new();
    options.set_type(kind);
    let parts = Array::of1(&Uint8Array::from(bytes));
    let blob = Blob::new_with_u8_array_sequence_and_options(&parts, &options).ok()?;
    Url::create_object_url_with_blob(&blob).ok()
}

/// Releases an address.
fn forget(url: &str) {
    let _ = Url::revoke_object_url(url);
}

/// Downloads a file.
pub fn download(name: &str, bytes: &[u8], kind: &str) {
    let Some(url) = hold(bytes, kind) else { return };
    let link = || {
        let link = browser::document()?.create_element("a").ok()?;
        link.set_attribute("href", &url).ok()?;
        link.set_attribute("download", name).ok()?;
        link.dyn_into::<HtmlElement>().ok()
    };
    link().iter().for_each(HtmlElement::click);
    Timeout::new(DOWNLOAD_MS, move || forget(&url)).forget();
}

/// Converts the picture at an address to pixels. Passes the result and its address to `done`, or
/// `None` on failure.
fn draw(url: yew::AttrValue, done: Callback<Option<(Blob, String)>>) {
    spawn_local(async move {
        let drawn = async {
            let image = HtmlImageElement::new().ok()?;
            image.set_src(&url);
            JsFuture::from(image.decode()).await.ok()?;
            let document = browser::document()?;
            let canvas: HtmlCanvasElement =
                document.create_element("canvas").ok()?.dyn_into().ok()?;
            let (width, height) =
                (f64::from(image.natural_width()), f64::from(image.natural_height()));
            canvas.set_width((width * SCALE) as u32);
            canvas.set_height((height * SCALE) as u32);
            let context: CanvasRenderingContext2d =
                canvas.get_context("2d").ok().flatten()?.dyn_into().ok()?;
            context
                .draw_image_with_html_image_element_and_dw_and_dh(
                    &image,
                    0.0,
                    0.0,
                    width * SCALE,
                    height * SCALE,
                )
                .ok()?;
            let mut filled = |done: Function, _: Function| {
                let _ = canvas.to_blob_with_type(&done, PNG);
            };
            let blob = JsFuture::from(Promise::new(&mut filled)).await.ok()?;
            let blob: Blob = blob.dyn_into().ok()?;
            let url = Url::create_object_url_with_blob(&blob).ok()?;
            Some((blob, url))
        };
        done.emit(drawn.await);
    });
}

/// The file that the page offers.
#[derive(Default)]
pub struct Files {
    url: Option<String>,
    pixels: Rc<RefCell<Option<(Blob, String)>>>,
}

impl Files {
    /// Offers a file in place of the previous one, and returns its address.
    pub fn offer(&mut self, bytes: &[u8], kind: &str) -> String {
        self.withdraw();
        self.url = hold(bytes, kind);
        self.url.clone().unwrap_or_default()
    }

    /// Withdraws the offered file.
    pub fn withdraw(&mut self) {
        if let Some((_, url)) = self.pixels.borrow_mut().take() {
            forget(&url);
        }
        if let Some(url) = self.url.take() {
            forget(&url);
        }
        self.pixels = Rc::default();
    }

    /// Converts the offered picture to pixels, and reports the address of the result.
    pub fn draw(&self, done: Callback<Option<String>>) {
        let Some(url) = self.url.clone() else { return };
        let pixels = Rc::downgrade(&self.pixels);
        draw(
            url.into(),
            Callback::from(move |drawn: Option<(Blob, String)>| {
                let url = drawn.as_ref().map(|it| it.1.clone());
                match pixels.upgrade() {
                    Some(pixels) => {
                        *pixels.borrow_mut() = drawn;
                        done.emit(url);
                    }
                    // Meanwhile another file is offered.
                    None => url.iter().for_each(|url| forget(url)),
                }
            }),
        );
    }

    /// Copies the picture in pixels, and reports whether the browser allowed it.
    pub fn copy(&self, done: Callback<bool>) {
        let written =
            self.pixels.borrow().as_ref().and_then(|(blob, _)| clipboard::write_item(PNG, blob));
        spawn_local(async move { done.emit(clipboard::succeeds(written).await) });
    }
}
