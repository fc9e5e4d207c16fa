//! Writes ZIP archives without compression, as in section 4.3 of PKWARE's APPNOTE.
//!
//! A library would add more to the page than this needs: the checksum tables of the smallest take 16 kB. Browsers store
//! a few megabytes, so the format's limits of 4 GB and 65,535 files are out of reach.

/// The version of the format that a reader needs: 2.0.
const VERSION: u16 = 20;
/// The flag for names in UTF-8.
const UTF_8: u16 = 1 << 11;
/// The first day that the format has: 1 January 1980.
const DATE: u16 = (1 << 5) | 1;

#[derive(Default)]
pub struct Archive {
    files: Vec<u8>,
    directory: Vec<u8>,
    count: u16,
}

impl Archive {
    pub fn add(&mut self, name: &str, content: &[u8]) {
        // A file's header and its entry in the directory share these fields. Method and time are 0.
        let size = content.len() as u32;
        let fields = [
            [VERSION, UTF_8, 0, 0, DATE].map(u16::to_le_bytes).as_flattened(),
            [crc32(content), size, size].map(u32::to_le_bytes).as_flattened(),
            [name.len() as u16, 0].map(u16::to_le_bytes).as_flattened(),
        ]
        .concat();
        let name = name.as_bytes();

        // The entry has no comment, disk number or attributes.
        let offset = (self.files.len() as u32).to_le_bytes();
        let entry: [&[u8]; 6] =
            [b"PK\x01\x02", &VERSION.to_le_bytes(), &fields, &[0; 10], &offset, name];
        self.directory.extend(entry.concat());
        self.files.extend([b"PK\x03\x04", &fields[..], name, content].concat());
        self.count += 1;
    }

    pub fn finish(self) -> Vec<u8> {
        let counts = [0, 0, self.count, self.count].map(u16::to_le_bytes);
        let place = [self.directory.len() as u32, self.files.len() as u32].map(u32::to_le_bytes);
        let end = [b"PK\x05\x06", counts.as_flattened(), place.as_flattened(), &[0; 2]].concat();
        [self.files, self.directory, end].concat()
    }
}

fn crc32(bytes: &[u8]) -> u32 {
    const POLYNOMIAL: u32 = 0xedb8_8320;
    let shift = |crc: u32, _| (crc >> 1) ^ ((crc & 1) * POLYNOMIAL);
    !bytes.iter().fold(!0, |crc, byte| (0..8).fold(crc ^ u32::from(*byte), shift))
}
