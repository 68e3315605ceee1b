//! The command `workload`: adds the page's clients to a scenario.

use raft_sim::workload::Workloads;
use raft_sim::{Timeline, World};
use serde_json::json;

use crate::args::WorkloadArgs;
use crate::files;
use crate::output::{Output, code, counted};
use crate::run::judged;

pub(crate) fn workload(args: &WorkloadArgs, out: &Output) -> Result<u8, String> {
    let (scenario, trial) = files::scenario(&args.which)?;
    let mut timeline = Timeline::new(World::new(&scenario).map_err(|error| error.to_string())?);
    let mut workloads = Workloads::default();
    workloads.start(args.settings(), 0);
    // Time stands still once a rule is broken.
    while let Some(next_us) = workloads.next_us()
        && timeline.world().violation().is_none()
    {
        timeline.run_until(next_us, || true);
        workloads.send_due_requests(&mut timeline);
    }
    let loaded = timeline.scenario();
    let requests = loaded.commands.len().saturating_sub(scenario.commands.len()) as u64;
    let verdict = judged(&loaded, &trial)?;
    out.say(&format!("the clients sent {}", counted(requests, "request")));
    let path = args.out.as_ref().map(|path| path.display().to_string());
    out.say_verdict(&verdict, path.as_deref().unwrap_or_default());
    if let Some(path) = &args.out {
        files::write(path, &loaded)?;
        out.say(&format!("written to {}", path.display()));
    }
    let mut told = out.verdict(&verdict);
    told["requests"] = json!(requests);
    out.tell(&told);
    Ok(code(&verdict))
}
