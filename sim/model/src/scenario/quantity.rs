//! The values of scenarios, lessons, links and traces that have a range.

/// Makes the enum from lines `Name "name in errors"`.
macro_rules! quantities {
    ($($quantity:ident $name:literal)+) => {
        /// The value that a [`ScenarioError`](super::ScenarioError) is about.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Quantity {
            $(#[doc = concat!("“", $name, "”.")] $quantity,)+
        }

        impl std::fmt::Display for Quantity {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(match self {
                    $(Self::$quantity => $name,)+
                })
            }
        }
    };
}

quantities! {
    LongValuesKib "KiB in long values"
    Answer "answer"
    AppendsInFlight "appends in flight"
    BytesOfDisks "bytes of the disks"
    Client "client"
    ClientDeadline "client deadline"
    ClientLoss "client loss"
    ClientTimeout "client time-out"
    ClockJump "clock jump"
    ClockRate "clock rate"
    Copies "copies"
    Delay "delay"
    DelayOfCopy "delay of the copy"
    DelayTail "delay tail"
    DiskSyncTime "disk sync time"
    Duplication "duplication"
    ElectionTicks "election ticks"
    EndOfTrace "end of a trace"
    Explanation "explanation"
    FirstIndex "first index"
    HeartbeatTicks "heartbeat ticks"
    KeyLength "key length"
    LanguageCode "language code"
    Latency "latency"
    LatencyOfFarStores "latency of far stores"
    LengthOfRecord "length of a record"
    LengthOfRecordKey "length of a record's key"
    LengthOfView "length of a view"
    LengthOfViewName "length of a view's name"
    LongestExtraDelay "longest extra delay"
    Loss "loss"
    NameOfCourse "name of a course"
    NumberOfAnswers "number of answers"
    FirstLineBytes "number of bytes of the first line"
    NumberOfChanges "number of changes"
    NumberOfCommands "number of commands"
    SolutionCommands "number of commands of a solution"
    StepCommands "number of commands of a step"
    NumberOfCourses "number of courses"
    NumberOfDisks "number of disks"
    NumberOfEvents "number of events"
    EventsBetweenDigests "number of events between two digests"
    NumberOfFarStores "number of far stores"
    NumberOfKeys "number of keys"
    NumberOfKinds "number of kinds"
    NumberOfLanguages "number of languages"
    NumberOfMessages "number of messages"
    NumberOfPartsOfCheck "number of parts of a check"
    NumberOfPeers "number of peers"
    NumberOfPowerCuts "number of power cuts"
    NumberOfReasons "number of reasons"
    NumberOfRecords "number of records"
    NumberOfSteps "number of steps"
    NumberOfStores "number of stores"
    NumberOfLastRequest "number of the last request"
    NumberOfViews "number of views"
    NumberOfWays "number of ways"
    PartOfCourse "part of a course"
    PauseBetweenWrites "pause between writes"
    Question "question"
    Reason "reason"
    Replay "replay"
    ReplayDelay "replay delay"
    RightAnswer "right answer"
    Speed "speed"
    Summary "summary"
    TaskOfStep "task of a step"
    TextOfStep "text of a step"
    Tick "tick"
    TimeOfCommand "time of a command"
    TimeOfFilter "time of a filter"
    TimeOfMoment "time of a moment"
    TimeOfStep "time of a step"
    TimeOfStart "time of the start"
    Title "title"
    ValueLength "value length"
    VersionOfProgram "version of the program"
    WaitingTimeOfSolution "waiting time of a solution"
    WriteBackTime "write-back time"
    Act "label of an act"
    Chapter "chapter"
    NumberOfWords "number of words"
    SourceOfStep "source of a step"
    Word "word"
}
