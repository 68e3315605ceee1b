//! The rows of the tables that teachers open in a spreadsheet. Their cells hold students' texts.

/// One row, without a line end. No spreadsheet runs any of its cells as a formula.
pub fn row(cells: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let mut writer = csv::Writer::from_writer(Vec::new());
    // Writing to memory cannot fail.
    let _ = writer.write_record(cells.into_iter().map(|cell| without_formulas(cell.as_ref())));
    let line = writer.into_inner().unwrap_or_default();
    String::from_utf8_lossy(line.strip_suffix(b"\n").unwrap_or(&line)).into()
}

/// Puts an apostrophe before each formula. In many locales a spreadsheet splits a row at its
/// semicolons or tabs, and then ignores our quotes.
fn without_formulas(cell: &str) -> String {
    let parts = cell.split_inclusive([';', '\t', '\r', '\n']).flat_map(|part| {
        let start = part.trim_start_matches(|it: char| it.is_whitespace() || it == '"');
        let is_formula = start.starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
        [if is_formula { "'" } else { "" }, part]
    });
    parts.collect()
}

#[test]
fn no_part_of_a_cell_begins_a_formula() {
    let cells = ["=1", " ＠a", "a;\"+b", "c\n-d", "e-f", "g,h", "", "7"];
    assert_eq!(row(cells), "'=1,' ＠a,\"a;'\"\"+b\",\"c\n'-d\",e-f,\"g,h\",,7");
}
