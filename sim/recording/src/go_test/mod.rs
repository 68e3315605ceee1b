//! Reads what `go test` and the testers of 6.5840 and TinyKV print.
//!
//! These lines are fixed by their programs, so nothing here is a guess. The verdict, the report of a
//! stall, the reader of plain logs and the page's lessons all ask this module.
//!
//! | file | what it does |
//! | --- | --- |
//! | `output.rs` | finds the failures in a whole log |
//! | `failure.rs` | tells one failure from another |
//! | `line.rs` | knows the lines that frame a test |
//! | `complaint.rs` | has the table of the testers' messages |

mod complaint;
mod failure;
mod line;
mod output;

pub use self::complaint::{Complaint, complaints_in, shows_wrong_data};
pub use self::failure::{
    Failure, accesses_of_race, first_message, first_own_line, function_in, may_be_stall, own_lines,
};
pub(crate) use self::line::output_of_event;
pub use self::line::{TestLine, begins_crash};
pub use self::output::failure_in;
