//! Tests for rules that could be broken without a failure in the tests of TinyKV, and for features
//! that TinyKV does not have.

mod append;
mod begin;
mod check_quorum;
mod failed_writes;
mod flow;
mod handover;
mod joint;
mod known_failures;
mod learners;
mod lease;
mod lonely_leader;
mod lost_entries;
mod membership;
mod outcomes;
mod own_ack;
mod pipelined;
mod prevote;
mod priority;
mod progress;
mod random;
mod reads;
mod ready;
mod request_snapshot;
mod shortcuts;
mod slow_disk;
mod slow_snapshot;
mod snapshot;
mod step;
mod storage_errors;
mod timers;
mod tracer;
mod transfer;
mod votes;
mod yielding;
