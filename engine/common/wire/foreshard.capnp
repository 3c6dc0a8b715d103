# The payloads of all envelopes that are not raw bytes. Fields may be added at the end of a struct;
# a number is never used again for something else. Enums travel as UInt8 and are range-checked by
# the codec, so that an unknown value is refused instead of guessed.
@0xf5e89e0e6aafbdaf;

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("foreshard::schema");

# describe_schema.py maps each struct to the C++ struct of the same name, and each field to the
# member of the same name. Fields are written in the order of their lines. That order is part of the
# stored bytes, so never reorder the lines of a struct.
annotation message(struct) :Void;  # travels in an envelope of the WireType with its name
annotation shown(field, union) :Void;  # appears in the message's line for people
annotation member(field) :Text;  # the C++ member, if it is nested: "firstReject.line"
annotation failure(field) :Void;  # an optional Error, with NAMECode, NAMEReason and NAMEAdviceBytes
annotation version(field) :UInt32;  # always written; a reader refuses a higher number, and 0
annotation unused(field) :Void;
annotation variant(union) :Text;  # the C++ variant
# The C++ alternative, unless it is the field's type, with the member to send: "DrainCommand.node".
annotation alternative(field) :Text;

# model/assignment.h, checkpoint.h, load.h, command.h

struct SlotRange {
  first @0 :UInt32 $shown;
  last @1 :UInt32 $shown;
}

struct ShardAssignment {
  shard @0 :UInt32 $shown;
  slots @1 :List(SlotRange);
  node @2 :UInt32 $shown;
  box @3 :UInt32;
  epoch @4 :UInt64 $shown;
  intervalOverrideMs @5 :UInt32;
  slotsSince @6 :UInt64;
  parent @7 :Kin;
  into @8 :Kin;
  shared @9 :List(SlotRange);
  standby @10 :UInt8;
  stage @11 :UInt32;
}

struct PlanRecord {
  index @0 :UInt64 $shown;
  actor @1 :Text;
  reason @2 :Text;
  wallMs @3 :Int64;
  before @4 :List(ShardAssignment);
  after @5 :List(ShardAssignment);
  group @6 :UInt64;
  expectedMs @7 :UInt32;
  expectedPauseMs @8 :UInt32;
  outcome @9 :Text;
  undoes @10 :UInt64;
  cordons @11 :List(UInt32);
}

struct PlanStep {
  kind @0 :Text $shown;
  shard @1 :UInt32 $shown;
  to @2 :UInt32;
  slots @3 :List(SlotRange);
  ends @4 :UInt32 = 0xffffffff;
}

struct OpenPlan {
  index @0 :UInt64 $shown;
  steps @1 :UInt32;
  left @2 :List(PlanStep);
}

struct Kin {
  shard @0 :UInt32 = 0xffffffff $shown;
  since @1 :UInt64 $shown;
}

struct IntervalPolicySetting {
  kind @0 :UInt8 $shown;
  fixedMs @1 :UInt32 $shown;
  backWithinMs @2 :UInt32 = 1000;
  overheadMaxPpm @3 :UInt32 = 100000;
  bufferedBytesMax @4 :UInt64;
}

struct AssignmentEntry $message {
  index @0 :UInt64 $shown;
  term @1 :UInt64;
  kind @2 :UInt8 $shown;
  routing @3 :UInt8;
  policy @4 :IntervalPolicySetting;
  nodes @5 :UInt32;
  shards @6 :List(ShardAssignment) $shown;
  plan @7 :UInt64 $shown;
  actor @8 :Text;
  reason @9 :Text;
  wallMs @10 :Int64;
  group @11 :UInt64 $shown;
  steps @12 :List(PlanStep) $shown;
  expectedMs @13 :UInt32;
  expectedPauseMs @14 :UInt32;
  cordons @15 :List(UInt32);
  uncordons @16 :List(UInt32);
  undoes @17 :UInt64;
  balance @18 :UInt8 = 1;
}

struct CheckpointInfo $message {
  id @0 :UInt64 $shown;
  shard @1 :UInt32 $shown;
  epoch @2 :UInt64 $shown;
  n @3 :UInt64 $shown;
  offset @4 :UInt64;
  kind @5 :UInt8 $shown;
  base @6 :UInt64 $shown;
  node @7 :UInt32;
  file @8 :Text $shown;
  position @9 :UInt64 $shown;
  bytes @10 :UInt64;
  crc @11 :UInt32;
  keys @12 :UInt64;
  recordsApplied @13 :UInt64;
  wallMs @14 :Int64;
  snapshotMicros @15 :Int64;
  storeMicros @16 :Int64;
  intervalMs @17 :UInt32;
  reason @18 :Text;
  setsBack @19 :Bool;
  state @20 :UInt8 $shown;
  keepMin @21 :UInt32;
  slotsSince @22 :UInt64;
  spilledBytes @23 :UInt64;
}

struct LoadForecast {
  shard @0 :UInt32 $shown;
  p10 @1 :Int32;
  p50 @2 :Int32;
  p90 @3 :Int32;
  horizon @4 :UInt8 = 2;
}

struct OperatorFigures {
  open @0 :UInt64;
  closed @1 :UInt64;
  late @2 :UInt64;
  dropped @3 :UInt64;
  bytes @4 :UInt64;
}

struct StageFigures {
  rowsIn @0 :UInt64;
  rowsOut @1 :UInt64;
  late @2 :UInt64;
  unmatched @3 :UInt64;
  valueErrors @4 :UInt64;
  firstError @5 :Text;
  stateEntries @6 :UInt64;
  stateBytes @7 :UInt64;
  fanOutRows @8 :UInt64;
  fanOutKey @9 :Text;
  steps @10 :StepCounts;
  skipped @11 :UInt64;
  held @12 :UInt64;
  released @13 :UInt64;
  outputsDropped @14 :UInt64;
  deferred @15 :UInt64;
  applied @16 :UInt64;
  nextTimerMs @17 :Int64 = 9223372036854775807;
  failure @18 :Text;
  failedRows @19 :UInt64;
  setAsideRows @20 :UInt64;
}

struct EdgeStageReport {
  watermarkMs @0 :Int64;
  valueErrors @1 :UInt64;
  firstError @2 :Text;
  steps @3 :StepCounts;
}

struct StageInputSnapshot {
  name @0 :Text;
  stage @1 :UInt32;
}

struct StageSnapshot {
  number @0 :UInt32;
  name @1 :Text;
  summary @2 :Text;
  inputs @3 :List(StageInputSnapshot);
  output @4 :Text;
  materialized @5 :Bool;
  timed @6 :Bool;
  figures @7 :StageFigures;
  rowsInPerSecond @8 :Float64;
  rowsOutPerSecond @9 :Float64;
  watermarkMs @10 :Int64;
  latencyMicros @11 :Int64;
  backpressure @12 :Int32;
  load @13 :Int32;
  shards @14 :UInt32;
  joins @15 :Bool;
  holdsOutput @16 :Bool;
  countsWaiting @17 :Bool;
  line @18 :UInt32;
}

struct ShardTick {
  shard @0 :UInt32 $shown;
  records @1 :UInt32 $shown;
  bytes @2 :UInt32;
  types @3 :List(UInt32);
  typeBytes @4 :List(UInt32);
  actual @5 :Int32;
  backlog @6 :Int32;
  topKeyShare @7 :Int32;
  nodeCpu @8 :Int32;
  nodeMemory @9 :Int32;
  nodeNetwork @10 :Int32;
}

struct PredictorStatus {
  model @0 :Text;
  gate @1 :Text;
  maeRatio @2 :Float64;
  coverageP90 @3 :Float64;
  batchMs @4 :Float64;
  answered @5 :UInt64;
  missed @6 :UInt64;
  errorRatio @7 :Float64;
  experts @8 :Text;
  gateCode @9 :Text;
}

struct MoveCommand {
  shards @0 :List(UInt32) $shown;
  to @1 :UInt32 $shown;
}

struct SplitCommand {
  shard @0 :UInt32 $shown;
  to @1 :UInt32 $shown;
  slots @2 :List(SlotRange);
}

struct IsolateCommand {
  key @0 :Data $shown;
  to @1 :UInt32 $shown;
  over @2 :UInt32 $shown;
  stage @3 :UInt32;
}

struct MergeCommand {
  shard @0 :UInt32 $shown;
  ends @1 :UInt32 $shown;
}

struct IntervalCommand {
  shard @0 :UInt32 $shown;
  intervalMs @1 :UInt32 $shown;
}

struct StandbyCommand {
  shard @0 :UInt32 $shown;
  standby @1 :Text $shown;
}

struct LocateCommand {
  byKey @0 :Bool $shown;
  offset @1 :UInt64 $shown;
  key @2 :Data;
  partition @3 :UInt32 = 4294967295;
  trails @4 :Data;
  inquiry @5 :Data;
}

struct ResultsCommand {
  name @0 :Data;
  isView @1 :Bool;
  byKey @2 :Bool;
  key @3 :Data;
  where @4 :Data;
  orderBy @5 :Data;
  limit @6 :UInt64;
  asOf @7 :UInt64;
  streamTimeMs @8 :Int64;
  bytesMax @9 :UInt64;
  withOpenWindows @10 :Bool;
}

struct RestoreCommand {
  shard @0 :UInt32 $shown;
  checkpoint @1 :UInt64 $shown;
}

struct DrillCommand {
  kind @0 :Text $shown;
  node @1 :UInt32 $shown;
  fault @2 :Text = "constant";
  worker @3 :Bool;
}

struct DecideCommand {
  proposal @0 :UInt64 $shown;
  accept @1 :Bool $shown;
}

struct TailRow {
  offset @0 :UInt64;
  shard @1 :UInt32;
  key @2 :Data;
  text @3 :Data;
  rejected @4 :Bool;
}

struct Tail {
  input @0 :List(TailRow);
  output @1 :List(TailRow);
}

struct LocateHit {
  verified @0 :Bool $shown;
  shard @1 :UInt32 $shown;
  box @2 :UInt32 $shown;
  file @3 :Text;
  position @4 :UInt64;
  n @5 :UInt64 $shown;
  firstOffset @6 :UInt64;
  lastOffset @7 :UInt64;
  records @8 :UInt64;
  checkpoint @9 :UInt64;
  line @10 :Data;
  stage @11 :UInt32;
  stageName @12 :Text;
}

struct CommandReply $message {
  id @0 :UInt64 $shown;
  ok @1 :Bool $shown;
  code @2 :UInt8;
  message @3 :Text $shown;
  version @4 :UInt64 $shown;
  hits @5 :List(LocateHit);
  segmentsAsked @6 :UInt64 $member("segments.asked");
  segmentsMaybe @7 :UInt64 $member("segments.maybe");
  forecast @8 :PlanForecast;
  steps @9 :List(PlanStep);
  series @10 :LoadSeries;
  history @11 :Data;
  joinToken @12 :Text;
  tail @13 :Tail;
  results @14 :Data;
  trails @15 :Data;
  partitions @16 :List(PartitionStep);
  plan @17 :UInt64;
  job @18 :Data;
  log @19 :Data;
  refusalReason @20 :UInt8 $member("refusal.reason");
  refusalAdviceBytes @21 :UInt32 $member("refusal.adviceBytes");
  refusalValues @22 :List(Text) $member("refusal.values");
}

struct NodeForecast {
  node @0 :UInt32 $shown;
  before @1 :Int32;
  after @2 :Int32;
  afterP10 @3 :Int32;
  afterP90 @4 :Int32;
}

struct PlanForecast {
  steps @0 :UInt32 $shown;
  nodes @1 :List(NodeForecast);
  bytes @2 :UInt64;
  records @3 :UInt64;
  pauseMs @4 :UInt32;
  durationMs @5 :UInt32;
}

struct Command $message {
  id @0 :UInt64 $shown;
  dryRun @1 :Bool $shown;
  expectVersion @2 :UInt64;
  actor @3 :Text;
  body :union $variant("CommandBody") $shown {
    status @4 :Void $alternative("StatusCommand");
    move @5 :MoveCommand;
    interval @6 :IntervalCommand;
    checkpointShard @7 :UInt32 $alternative("CheckpointCommand.shard");
    policy @8 :IntervalPolicySetting $alternative("PolicyCommand.policy");
    drill @9 :DrillCommand;
    locate @10 :LocateCommand;
    subscribe @11 :Void $alternative("SubscribeCommand");
    stop @12 :Void $alternative("StopCommand");
    restore @13 :RestoreCommand;
    split @14 :SplitCommand;
    merge @15 :MergeCommand;
    isolate @16 :IsolateCommand;
    drain @17 :UInt32 $alternative("DrainCommand.node");
    undo @18 :UInt64 $alternative("UndoCommand.plan");
    cordon @19 :CordonCommand;
    rebalance @20 :Void $alternative("RebalanceCommand");
    rescale @21 :UInt32 $alternative("RescaleCommand.shards");
    cancel @22 :CancelCommand;
    member @23 :MemberCommand;
    plan @24 :List(PlanStep) $alternative("PlanCommand.steps");
    follow @25 :UInt64 $alternative("FollowCommand.has");
    balance @26 :BalanceCommand;
    decide @27 :DecideCommand;
    standby @28 :StandbyCommand;
    autoscale @30 :AutoscaleCommand;
    expect @31 :ExpectCommand;
    seedLoad @32 :SeedLoadCommand;
    loadHistory @33 :LoadHistoryCommand;
    history @34 :HistoryCommand;
    transferLeader @35 :UInt32 $alternative("TransferLeaderCommand.member");
    inviteMachine @36 :Void $alternative("InviteMachineCommand");
    removeMachine @37 :RemoveMachineCommand;
    tail @38 :Void $alternative("TailCommand");
    savepoint @39 :SavepointCommand;
    movePartition @40 :MovePartitionCommand;
    results @42 :ResultsCommand;
    clusterPlan @43 :ClusterPlanCommand;
    manageJob @44 :ManageJobCommand;
    jobVersions @45 :Void $alternative("JobVersionsCommand");
    machineLog @46 :MachineLogCommand;
    invitation @47 :InvitationCommand;
    testAlert @48 :Void $alternative("TestAlertCommand");
    setAside @51 :SetAsideCommand;
  }
  protocol @29 :UInt32 = 1;
  partition @41 :UInt32 = 4294967295;
  withoutLeader @49 :Bool;
  job @50 :Text;
}

struct HistoryCommand {
  fromMs @0 :Int64 $shown;
  toMs @1 :Int64 $shown;
  moments @2 :UInt32 $shown;
  version @3 :UInt32;
}

struct CordonCommand {
  node @0 :UInt32 $shown;
  lift @1 :Bool $shown;
}

struct CancelCommand {
  plan @0 :UInt64 $shown;
  shard @1 :UInt32 = 0xffffffff $shown;
}

struct RemoveMachineCommand {
  name @0 :Text $shown;
}

struct MemberCommand {
  change @0 :Text $shown;
  member @1 :UInt32 $shown;
}

struct SetAsideCommand {
  output @0 :Text;
}

struct BalanceCommand {
  mode @0 :Text $shown;
}

# model/message.h

struct Subscribe $message {
  node @0 :UInt32 $shown;
  incarnation @1 :UInt32 $shown;
  shard @2 :UInt32 $shown;
  epoch @3 :UInt64 $shown;
  fromN @4 :UInt64 $shown;
  window @5 :UInt64 $shown;
  fence @6 :UInt64 $shown;
  follows @7 :Bool $shown;
}

struct Applied $message {
  node @0 :UInt32 $shown;
  shard @1 :UInt32 $shown;
  epoch @2 :UInt64 $shown;
  n @3 :UInt64 $shown;
  wakeMs @4 :Int64;
  outputN @5 :UInt64;
  sinkN @6 :UInt64;
  hasFailures @7 :Bool;
}

struct RouteTable $message {
  version @0 :UInt64 $shown;
  routing @1 :UInt8 $shown;
  shards @2 :List(ShardAssignment) $shown;
  base @3 :UInt64 $shown;
  removed @4 :List(UInt32) $shown;
}

struct Truncate $message {
  shard @0 :UInt32 $shown;
  n @1 :UInt64 $shown;
  savedN @2 :UInt64 $shown;
  fence @3 :UInt64 $shown;
}

struct Retain $message {
  shard @0 :UInt32 $shown;
  fence @1 :UInt64 $shown;
  fromN @2 :UInt64 $shown;
  dryRun @3 :Bool $shown;
}

struct Retained $message {
  shard @0 :UInt32 $shown;
  fence @1 :UInt64 $shown;
  lastN @2 :UInt64 $shown;
  missingFirst @3 :UInt64 $shown;
  missingLast @4 :UInt64 $shown;
  failure @5 :Text $failure;
  failureCode @6 :UInt8;
  failureReason @7 :UInt8;
  failureAdviceBytes @8 :UInt32;
}

struct EdgeShardReport {
  tick @0 :ShardTick;
  recordsIn @1 :UInt64;
  lastN @2 :UInt64 $shown;
  nextOffset @3 :UInt64 $shown;
  bufferedBytes @4 :UInt64;
  bufferedRecords @5 :UInt64;
  middleSlot @6 :UInt32;
  hottestSlotPpm @7 :UInt32;
  hottestKey @8 :Data;
  deletedN @9 :UInt64;
  hottestSlot @10 :UInt32;
}

struct EdgeReport $message {
  routeVersion @0 :UInt64 $shown;
  tick @1 :UInt64 $shown;
  source @2 :SourceSnapshot $shown;
  boxBytes @3 :UInt64;
  diskFreeBytes @4 :UInt64;
  drained @5 :Bool $shown;
  failure @6 :Text $failure;
  failureCode @7 :UInt8;
  failureReason @13 :UInt8;
  failureAdviceBytes @14 :UInt32;
  shards @8 :List(EdgeShardReport);
  offer @9 :SourceOffer;
  holdsVersion @10 :UInt64;
  held @11 :List(HeldFrames);
  stages @12 :List(EdgeStageReport);
  awaitsInput @15 :Bool;
}

struct BusyRange {
  slots @0 :SlotRange $shown;
  share @1 :Int32 $shown;
}

struct SourceOffer {
  uptimeNanos @0 :Int64;
  records @1 :UInt64 $shown;
  waiting @2 :UInt64 $shown;
  backfilling @3 :Bool $shown;
  busy @4 :List(BusyRange);
  backfillFirst @5 :Int64 $member("backfill.first");
  backfillRecords @6 :List(UInt32) $member("backfill.records");
}

struct Seam {
  since @0 :UInt64 $shown;
  slots @1 :List(SlotRange);
  births @2 :List(ShardAssignment) $shown;
  takesFrom @3 :UInt32 = 0xffffffff $shown;
  takesSince @6 :UInt64;
  taken @4 :List(CheckpointInfo) $shown;
  shared @5 :List(SlotRange);
}

struct Assign $message {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  intervalMs @2 :UInt32 $shown;
  chain @3 :List(CheckpointInfo) $shown;
  cause @4 :Text $shown;
  dead @5 :List(RecordPlace) $shown;
  suspects @6 :List(Suspect) $shown;
  fence @7 :UInt64 $shown;
  seam @8 :Seam;
  follows @9 :Bool $shown;
  incarnation @10 :UInt32 $shown;
  stage @11 :UInt32;
  replaysAncestors @12 :Bool;
}

struct Revoke $message {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
}

struct SetInterval $message {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  intervalMs @2 :UInt32 $shown;
}

struct CheckpointNow $message {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  reason @2 :Text $shown;
}

struct CheckpointAnswer $message {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  id @2 :UInt64 $shown;
  outcome @3 :UInt8 $shown;
}

struct CheckpointDone $message {
  node @0 :UInt32 $shown;
  info @1 :CheckpointInfo $shown;
}

struct Subscribed $message {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  lastN @2 :UInt64 $shown;
  appended @3 :UInt64;
}

struct Recovered $message {
  node @0 :UInt32 $shown;
  shard @1 :UInt32 $shown;
  epoch @2 :UInt64 $shown;
  cause @3 :Text $shown;
  loadMicros @4 :Int64;
  replayMicros @5 :Int64;
  recordsReplayed @6 :UInt64 $shown;
}

struct TimerReport {
  streamTimeMs @0 :Int64;
  nextMs @1 :Int64;
  waiting @2 :UInt64;
  sample @3 :List(Int64);
  fired @4 :UInt64;
  firedNanos @5 :Int64;
}

struct NodeShardReport {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  state @2 :UInt8 $shown;
  applied @3 :UInt64 $shown;
  appliedOffset @4 :UInt64;
  recordsApplied @5 :UInt64;
  busyNanos @6 :Int64;
  checkpointNanos @7 :Int64;
  intervalMs @8 :UInt32;
  outputsPending @9 :UInt64 $shown;
  outputBytes @10 :UInt64;
  outputsFull @11 :Bool;
  outputFloor @12 :UInt64;
  lagMicros @13 :Int64;
  unborn @14 :Bool;
  operators @15 :List(OperatorFigures);
  timers @16 :TimerReport;
  stage @17 :StageFigures;
}

struct NodeReport $message {
  node @0 :UInt32 $shown;
  incarnation @1 :UInt32 $shown;
  uptimeNanos @2 :Int64;
  busyNanos @3 :Int64;
  rssBytes @4 :UInt64;
  netBytes @5 :UInt64;
  latencyBuckets @6 :List(UInt64);
  shards @7 :List(NodeShardReport) $shown;
  failure @8 :Text $failure;
  failureCode @9 :UInt8;
  failureReason @15 :UInt8;
  failureAdviceBytes @16 :UInt32;
  costs @10 :List(RecordCost);
  outputLatencyBuckets @11 :List(UInt64);
  followers @12 :List(NodeShardReport) $shown;
  residentBytes @13 :UInt64;
  spilledBytes @14 :UInt64;
  time @17 :List(TimeShare);
}

struct RecordCost {
  recordClass @0 :UInt64;
  nanos @1 :Float64;
  records @2 :Float64;
}

struct RecordCosts $message {
  costs @0 :List(RecordCost);
}

struct PredictRequest $message {
  tick @0 :UInt64 $shown;
  shards @1 :List(ShardTick);
}

struct PredictReply $message {
  tick @0 :UInt64 $shown;
  model @1 :Text $shown;
  batchMs @2 :Float64;
  failure @3 :Text $shown;
  loads @4 :List(LoadForecast);
}

struct RestoreFailed $message {
  node @0 :UInt32 $shown;
  shard @1 :UInt32 $shown;
  epoch @2 :UInt64 $shown;
  id @3 :UInt64 $shown;
  code @4 :UInt8 $shown;
  text @5 :Text $shown;
}

struct ScrubRequest $message {
  id @0 :UInt64 $shown;
  chain @1 :List(CheckpointInfo) $shown;
}

struct ScrubReply $message {
  id @0 :UInt64 $shown;
  bad @1 :UInt64 $shown;
  code @2 :UInt8 $shown;
  text @3 :Text $shown;
}

struct LocateRequest $message {
  id @0 :UInt64 $shown;
  replyTo @1 :Text $shown;
  what @2 :LocateCommand $shown;
}

struct LocateReply $message {
  id @0 :UInt64 $shown;
  reply @1 :CommandReply $shown;
}

struct Stop $message {}

# model/output.h

struct OutputBatch $message {
  node @0 :UInt32 $shown;
  stream @1 :UInt64;
  shard @2 :UInt32 $shown;
  epoch @3 :UInt64 $shown;
  n @4 :UInt64 $shown;
  previous @5 :UInt64 $shown;
  floor @6 :UInt64 $shown;
  rows @7 :UInt32 $shown;
  packed @8 :Data;
  columns @9 :Text;
  roundStage @10 :UInt32;
}

struct Produce $message {
  producer @0 :UInt64 $shown;
  n @1 :UInt64 $shown;
  oldest @2 :UInt64 $shown;
  lines @3 :Data;
}

struct Produced $message {
  producer @0 :UInt64 $shown;
  n @1 :UInt64 $shown;
  failure @2 :Text $failure;
  failureCode @3 :UInt8;
  failureReason @5 :UInt8;
  failureAdviceBytes @6 :UInt32;
  credit @4 :UInt64;
}

struct OutputTaken $message {
  node @0 :UInt32 $shown;
  shard @1 :UInt32 $shown;
  epoch @2 :UInt64 $shown;
  n @3 :UInt64 $shown;
  failure @4 :Text $failure;
  failureCode @5 :UInt8;
  failureReason @6 :UInt8;
  failureAdviceBytes @7 :UInt32;
  heldN @8 :UInt64;
}

struct RoundEnd {
  shard @0 :UInt32 $shown;
  n @1 :UInt64 $shown;
  neededN @2 :UInt64 $shown;
}

struct OutputRound $message {
  stage @0 :UInt32 $shown;
  ends @1 :List(RoundEnd) $shown;
  isApplied @2 :Bool $shown;
}

struct SinkAsk $message {}

struct SinkStatus $message {
  stream @0 :UInt64;
  rows @1 :UInt64 $shown;
  bytes @2 :UInt64;
  problem @3 :Text $shown;
  isSlow @4 :Bool;
}

struct SinkShard {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  n @2 :UInt64 $shown;
}

struct SinkProgress $message {
  stream @0 :UInt64 $shown;
  format @1 :UInt8;
  bytes @2 :UInt64 $shown;
  tailCrc @3 :UInt32;
  cut @4 :Bool;
  tail @6 :Data;
  shards @5 :List(SinkShard);
  columns @7 :Text;
  rotations @8 :UInt64;
  begunMs @9 :Int64;
}

struct SinkBinding $message {
  uri @0 :Text $shown;
  mode @1 :UInt8 $shown;
  stream @2 :UInt64;
}

struct Poisoned $message {
  node @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  letter @2 :DeadLetter $shown;
}

struct Quarantined $message {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  offset @2 :UInt64 $shown;
}

# model/dead_letter.h

struct RecordPlace {
  shard @0 :UInt32 $shown;
  n @1 :UInt64 $shown;
  index @2 :UInt32 $shown;
  offset @3 :UInt64 $shown;
}

struct DeadLetter $message {
  place @0 :RecordPlace $shown;
  key @1 :Data;
  raw @2 :Data;
  crc @3 :UInt32;
  reason @4 :Text $shown;
  tries @5 :UInt32 $shown;
  wallMs @6 :Int64;
}

struct Suspect {
  place @0 :RecordPlace $shown;
  tries @1 :UInt32 $shown;
  life @2 :UInt64;
  reason @3 :Text;
}

struct SuspectList $message {
  suspects @0 :List(Suspect) $shown;
}

# model/savepoint.h

struct Savepoint {
  name @0 :Text $shown;
  createdMs @1 :Int64 $shown;
  checkpoint @2 :CheckpointInfo $shown;
  bases @3 :List(CheckpointInfo) $shown;
}

struct SavepointChanged {
  name @0 :Text $shown;
  shard @1 :UInt32 $shown;
  checkpoint @2 :UInt64 $shown;
}

struct SavepointCommand {
  action @0 :UInt8 $shown;
  name @1 :Text $shown;
  shard @2 :UInt32 $shown;
  checkpoint @3 :UInt64 $shown;
}

struct SavepointSnapshot {
  name @0 :Text $shown;
  createdMs @1 :Int64 $shown;
  checkpoint @2 :CheckpointInfo $shown;
  state @3 :UInt8 $shown;
  stateBytes @4 :UInt64 $shown;
  boxBytes @5 :UInt64 $shown;
}

struct FrameHold {
  shard @0 :UInt32 $shown;
  n @1 :UInt64 $shown;
}

struct HoldFrames $message {
  version @0 :UInt64 $shown;
  holds @1 :List(FrameHold) $shown;
}

struct HeldFrames {
  hold @0 :FrameHold $shown;
  bytes @1 :UInt64 $shown;
}

# model/control_entry.h

struct CheckpointsJudged {
  shard @0 :UInt32 $shown;
  ids @1 :List(UInt64) $shown;
  state @2 :UInt8 $shown;
}

struct CheckpointsReinstated {
  shard @0 :UInt32 $shown;
  chain @1 :List(UInt64) $shown;
}

struct BlobWritten {
  key @0 :Text $shown;
  value @1 :Data;
}

struct ControlEntry $message {
  index @0 :UInt64 $shown;
  term @1 :UInt64;
  wallMs @2 :Int64;
  change :union $variant("ControlChange") $shown {
    assignment @3 :AssignmentEntry;
    listed @4 :CheckpointInfo $alternative("CheckpointListed.info");
    judged @5 :CheckpointsJudged;
    reinstated @6 :CheckpointsReinstated;
    letter @7 :DeadLetter;
    fenceRaised @8 :UInt32 $alternative("FenceRaised.shard");
    roster @9 :Data $alternative("RosterChanged.roster");
    blob @10 :BlobWritten;
    savepoint @11 :SavepointChanged;
  }
}

struct ShardFence {
  shard @0 :UInt32 $shown;
  fence @1 :UInt64 $shown;
}

struct ControlSnapshot $message {
  index @0 :UInt64 $shown;
  term @1 :UInt64;
  wallMs @2 :Int64;
  version @3 :UInt64 $shown;
  routing @4 :UInt8;
  policy @5 :IntervalPolicySetting;
  nodes @6 :UInt32;
  shards @7 :List(ShardAssignment);
  fences @8 :List(ShardFence);
  lastCheckpoint @9 :UInt64 $shown;
  keepMin @10 :UInt32;
  parts @11 :UInt32 $shown;
  replaces @12 :Bool $shown;
  ended @13 :List(ShardAssignment);
  recordsOfEnded @14 :UInt64;
  plans @15 :List(PlanRecord);
  open @16 :List(OpenPlan);
  cordoned @17 :List(UInt32);
  balance @18 :UInt8 = 1;
  roster @19 :Data;
  blobs @20 :List(BlobWritten);
  savepoints @21 :List(Savepoint);
}

# model/snapshot.h

struct ShardSnapshot {
  id @0 :UInt32;
  slots @1 :List(SlotRange);
  node @2 :UInt32;
  box @3 :UInt32;
  epoch @4 :UInt64;
  state @5 :UInt8;
  loadClass @6 :UInt8;
  predicted @7 :Int32;
  predictedP10 @8 :Int32;
  predictedP90 @9 :Int32;
  actual @10 :Int32;
  intervalMs @11 :UInt32;
  intervalReason @12 :Text;
  bufferedBytes @13 :UInt64;
  bufferedRecords @14 :UInt64;
  recordsIn @15 :UInt64;
  recordsApplied @16 :UInt64;
  applied @17 :UInt64;
  appliedOffset @18 :UInt64;
  hasCheckpoint @19 :Bool;
  lastCheckpoint @20 :CheckpointInfo;
  recoveryEstimateMs @22 :Int64;
  recordsPerSecond @23 :Float64;
  bytesPerSecond @24 :Float64;
  nanosPerRecord @25 :Float64;
  hasStandby @26 :Bool;
  standby @27 :UInt32;
  standbyReady @28 :Bool;
  hottestKey @29 :Data;
  hottestShare @30 :Int32;
  ahead @31 :List(LoadForecast);
  waiting @32 :Int32;
  promiseKept @33 :Bool = true;
  closing @34 :Int32;
  intervalCode @35 :UInt8;
  restorable @36 :List(UInt64);
  delivered @37 :UInt64;
  stage @38 :UInt32;
  notUsed21 @21 :Int64 $unused;
}

struct NodeSnapshot {
  id @0 :UInt32;
  state @1 :UInt8;
  incarnation @2 :UInt32;
  cpu @3 :Int32;
  load @4 :Int32;
  predicted @5 :Int32;
  rssBytes @6 :UInt64;
  netBytes @7 :UInt64;
  shards @8 :UInt32;
  lastHeardMs @9 :Int64;
  cordoned @10 :Bool;
  place @11 :NodePlace;
  speed @12 :Int32;
  residentBytes @13 :UInt64;
  spilledBytes @14 :UInt64;
}

struct RaftMemberSnapshot {
  id @0 :UInt32;
  role @1 :Text;
  match @2 :UInt64;
  lastHeardMs @3 :Int64;
}

struct LeaderTerm {
  term @0 :UInt64;
  leader @1 :UInt32;
  fromMs @2 :Int64;
  untilMs @3 :Int64;
}

struct RaftSnapshot {
  term @0 :UInt64;
  leader @1 :UInt32;
  commit @2 :UInt64;
  applied @3 :UInt64;
  members @4 :List(RaftMemberSnapshot);
  recent @5 :List(AssignmentEntry);
  terms @6 :List(LeaderTerm);
  etcd @7 :Bool;
  externalMembers @8 :Bool;
}

struct EventSnapshot {
  seq @0 :UInt64;
  wallMs @1 :Int64;
  severity @2 :UInt8;
  kind @3 :Text;
  text @4 :Text;
  code @5 :Text;
}

struct RecoverySnapshot {
  seq @0 :UInt64;
  wallMs @1 :Int64;
  shard @2 :UInt32;
  cause @3 :Text;
  detectMs @4 :Int64;
  loadMs @5 :Int64;
  replayMs @6 :Int64;
  totalMs @7 :Int64;
  recordsReplayed @8 :UInt64;
}

struct MoveSnapshot {
  plan @0 :UInt64;
  shard @1 :UInt32;
  from @2 :UInt32;
  to @3 :UInt32;
  phase @4 :Text;
  startedWallMs @5 :Int64;
  pauseMs @6 :Int64;
  committedAt @7 :UInt64;
}

struct LatencySnapshot {
  p50 @0 :Int64;
  p90 @1 :Int64;
  p99 @2 :Int64;
  p999 @3 :Int64;
  max @4 :Int64;
}

struct SourcePart {
  name @0 :Text;
  position @1 :UInt64;
  end @2 :UInt64;
  state @3 :Text;
  skipped @4 :Bool;
}

struct ShuffleSight {
  rowsSent @0 :UInt64;
  rowsReceived @1 :UInt64;
  bytesSent @2 :UInt64;
  busy @3 :Bool;
  slowest @4 :UInt32;
}

struct TableTime {
  table @0 :Text;
  streamMs @1 :Int64;
  latestMs @2 :Int64;
  awaitedMs @3 :Int64;
  quietMs @4 :Int64;
  active @5 :Bool;
  input @6 :Text;
  inputQuietMs @7 :Int64;
}

struct SourceSight {
  parts @0 :List(SourcePart);
  unit @1 :Text;
  waitingFor @2 :Text;
  partCount @3 :UInt64;
  lag @4 :UInt64;
  shuffle @5 :ShuffleSight;
  times @6 :List(TableTime);
  retainedBytes @7 :UInt64;
  expiresMs @8 :Int64;
}

struct RejectSample {
  offset @0 :UInt64;
  line @1 :UInt64;
  reason @2 :UInt8;
  part @3 :Text;
  text @4 :Text;
}

struct ReplicaNews {
  seq @0 :UInt64;
  text @1 :Text;
}

struct SourceSnapshot {
  uri @0 :Text;
  bytesIn @1 :UInt64;
  recordsIn @2 :UInt64;
  recordsRejected @3 :UInt64;
  bytesInvalidUtf8 @4 :UInt64;
  nextOffset @5 :UInt64 $shown;
  startOffset @18 :UInt64;
  end @6 :Bool $shown;
  lastReject @7 :Text;
  problem @8 :Text $shown;
  rejectsByReason @9 :List(UInt64);
  rejectedLines @10 :UInt64;
  blankLines @11 :UInt64;
  timesUnreadable @12 :UInt64;
  firstRejectLine @13 :UInt64 $member("firstReject.line");
  firstRejectReason @14 :UInt8 $member("firstReject.reason");
  newestRejectLine @15 :UInt64 $member("newestReject.line");
  newestRejectReason @16 :UInt8 $member("newestReject.reason");
  note @17 :Text;
  recordsFiltered @19 :UInt64;
  streamTimeMs @20 :Int64;
  sight @21 :SourceSight;
  rejectSamples @22 :List(RejectSample);
  acknowledgement @23 :Text;
  replicaNews @24 :List(ReplicaNews);
  instructionSet @25 :Text;
  slowRows @26 :UInt64;
  problemCode @27 :Text;
  blockedNanos @28 :Int64;
  tables @29 :List(TableSnapshot);
}

struct SinkSnapshot {
  uri @0 :Text;
  mode @1 :Text;
  rows @2 :UInt64;
  bytes @3 :UInt64;
  pendingBytes @4 :UInt64;
  problem @5 :Text;
  problemCode @6 :Text;
  isSlow @7 :Bool;
}

struct PlanSnapshot {
  index @0 :UInt64 $shown;
  actor @1 :Text;
  reason @2 :Text;
  wallMs @3 :Int64;
  obstacle @4 :Text;
  steps @5 :UInt32;
  left @6 :UInt32;
  outcome @7 :Text;
  tookMs @8 :Int64;
  pauseMs @9 :Int64;
  expectedMs @10 :Int64;
  expectedPauseMs @11 :Int64;
  undoes @12 :Bool;
}

struct ProposalSnapshot {
  id @0 :UInt64 $shown;
  wallMs @1 :Int64;
  state @2 :Text $shown;
  need @3 :Text;
  command @4 :Text;
  idle @5 :Int32;
  after @6 :Int32;
  forecast @7 :PlanForecast;
  has @8 :Int32;
  without @9 :Int32;
  verdict @10 :Text;
  steps @11 :List(PlanStep);
  awayMs @12 :UInt32;
  awayAfterMs @13 :UInt32;
  withdrawn @14 :Bool;
  prepares @15 :Bool;
  shard @16 :UInt32;
  key @17 :Text;
  over @18 :UInt32;
}

struct DrillSnapshot {
  id @0 :UInt64 $shown;
  wallMs @1 :Int64;
  kind @2 :Text $shown;
  target @3 :UInt32 $shown;
  over @4 :Bool $shown;
  shards @5 :UInt32;
  promisedMs @6 :Int64;
  forecastMs @7 :Int64;
  detectMs @8 :Int64;
  loadMs @9 :Int64;
  replayMs @10 :Int64;
  totalMs @11 :Int64;
  recordsReplayed @12 :UInt64;
  framesLost @13 :UInt64;
  outcome @14 :Text;
  partitions @15 :UInt32;
  worker @16 :Bool;
}

struct OperatorSnapshot {
  name @0 :Text;
  text @1 :Text;
  timed @2 :Bool;
  latenessMs @3 :Int64;
  watermarkMs @4 :Int64;
  lagMs @5 :Int64;
  figures @6 :OperatorFigures;
}

struct MinuteLoad {
  load @0 :Int32;
  backlog @1 :Int32;
  cpu @2 :Int32;
  nanosPerRecord @3 :UInt32;
  bytesPerRecord @4 :UInt32;
  recordsPerSecond @5 :Float32;
}

struct LoadSeries {
  first @0 :Int64;
  minutes @1 :List(MinuteLoad);
}

struct CapacityTerms {
  minNodes @0 :UInt32;
  maxNodes @1 :UInt32;
  leadMs @2 :Int64;
  lateAfterMs @3 :Int64;
  lateShare @4 :Float64;
}

struct ForecastPoint {
  minute @0 :Int64;
  p10 @1 :Int32;
  p50 @2 :Int32;
  p90 @3 :Int32;
  capacity @4 :Int32;
}

struct CapacityAdvice {
  at @0 :Int64;
  gate @1 :UInt8;
  model @2 :Text;
  problem @3 :Text;
  savedShare @4 :Float64;
  replayedMinutes @5 :Int64;
  peak @6 :Int32;
  capacity @7 :Int32;
  curve @8 :List(ForecastPoint);
  rates @9 :RateOutlook;
}

struct CapacityRequest $message {
  historyId @0 :UInt64 $shown;
  terms @1 :CapacityTerms;
  historyFirst @2 :Int64 $shown;
  historyEnd @3 :Int64 $shown;
  part @4 :LoadSeries;
}

struct CapacityReply $message {
  historyId @0 :UInt64 $shown;
  receivedEnd @1 :Int64 $shown;
  advice @2 :CapacityAdvice;
}

struct AutoscaleSettings {
  mode @0 :UInt8;
  minNodes @1 :UInt32;
  maxNodes @2 :UInt32;
  lateAfterMs @3 :Int64;
  lateShare @4 :Float64;
}

struct AutoscaleCommand {
  setsMode @0 :Bool $shown;
  mode @1 :UInt8 $shown;
  minNodes @2 :UInt32 $shown;
  maxNodes @3 :UInt32 $shown;
  lateAfterMs @4 :Int64 $shown;
  lateShare @5 :Float64;
  accept @6 :Bool $shown;
  pausesClock @7 :Bool;
  resumesClock @8 :Bool;
}

struct ExpectCommand {
  cancel @0 :UInt64 $shown;
  factor @1 :Float64;
  atMs @2 :Int64 $shown;
  inMs @3 :Int64 $shown;
  forMs @4 :Int64 $shown;
}

struct SeedLoadCommand {
  series @0 :LoadSeries;
}

struct LoadHistoryCommand {
  first @0 :Int64 $shown;
  minutes @1 :Int64 $shown;
}

struct LoadExpectation {
  id @0 :UInt64;
  factor @1 :Float64;
  declaredMs @2 :Int64;
  fromMs @3 :Int64;
  untilMs @4 :Int64;
  baseLoad @5 :Int32;
  baseFixed @6 :Bool;
}

struct CapacityAction {
  id @0 :UInt64;
  kind @1 :UInt8;
  cause @2 :UInt8;
  fromNodes @3 :UInt32;
  toNodes @4 :UInt32;
  reactiveNodes @5 :UInt32;
  load @6 :Int32;
  expectedLoad @7 :Int32;
  forecastMs @8 :Int64;
  takenMs @9 :Int64;
  readyMs @10 :Int64;
  loadCameMs @11 :Int64;
  reactiveMs @12 :Int64;
  evaluated @13 :Bool;
  shard @14 :UInt32;
  text @15 :Text;
}

struct CapacityTotals {
  nodeSeconds @0 :Float64;
  records @1 :UInt64;
  lateRecords @2 :UInt64;
  nodeHoursSaved @3 :Float64;
  lateRecordsSaved @4 :Float64;
}

struct CapacitySample {
  minute @0 :Int64;
  load @1 :Int32;
  forecast @2 :Int32;
  nodes @3 :UInt32;
  reactiveNodes @4 :UInt32;
  recordsPerSecond @5 :Float32;
  comparedMinutes @6 :UInt32;
  nodeMinutes @7 :UInt32;
  reactiveNodeMinutes @8 :UInt32;
  records @9 :Float32;
  lateRecords @10 :Float32;
  work @11 :Float32;
  reactiveLateWork @12 :Float32;
}

struct IncidentOutcome {
  work @0 :Float64;
  lateWork @1 :Float64;
  nodeHours @2 :Float64;
  longestWaitMs @3 :Int64;
}

struct CapacityIncident {
  id @0 :UInt64;
  cause @1 :UInt8;
  forecastMs @2 :Int64;
  actedMs @3 :Int64;
  readyMs @4 :Int64;
  loadCameMs @5 :Int64;
  reactiveMs @6 :Int64;
  peakMs @7 :Int64;
  endedMs @8 :Int64;
  fromNodes @9 :UInt32;
  toNodes @10 :UInt32;
  baseLoad @11 :Int32;
  expectedLoad @12 :Int32;
  peakLoad @13 :Int32;
  records @14 :UInt64;
  lateRecords @15 :UInt64;
  chosen @16 :IncidentOutcome;
  reactive @17 :IncidentOutcome;
  failedMs @18 :Int64;
  recoveredShards @19 :UInt32;
  recoveryMs @20 :Int64;
  recoveryTargetMs @21 :Int64;
  sampleMinutes @22 :UInt32;
  samples @23 :List(CapacitySample);
}

struct PlannedAction {
  kind @0 :UInt8;
  cause @1 :UInt8;
  atMs @2 :Int64;
  readyMs @3 :Int64;
  fromNodes @4 :UInt32;
  toNodes @5 :UInt32;
  shard @6 :UInt32;
  text @7 :Text;
}

struct ShardShares {
  minute @0 :Int64;
  millionths @1 :List(UInt32);
}

struct CapacitySnapshot {
  mode @0 :UInt8;
  terms @1 :CapacityTerms;
  nowMs @2 :Int64;
  clockSpeed @3 :Float64;
  wanted @4 :UInt32;
  reactiveWanted @5 :UInt32;
  cause @6 :UInt8;
  live @7 :UInt32;
  starting @8 :UInt32;
  draining @9 :UInt32;
  offeredLoad @10 :Int32;
  knownWork @11 :Float64;
  leadMeasured @12 :Bool;
  provisioner @13 :Text;
  problem @14 :Text;
  advice @15 :CapacityAdvice;
  historyMinutes @16 :Int64;
  expectations @17 :List(LoadExpectation);
  actions @18 :List(CapacityAction);
  totals @19 :CapacityTotals;
  wallMs @20 :Int64;
  past @21 :List(CapacitySample);
  planned @22 :List(PlannedAction);
  shares @23 :List(ShardShares);
  incidents @24 :List(CapacityIncident);
  correction @25 :Float64;
  clockPaused @26 :Bool;
}

struct CapacityState $message {
  version @0 :UInt32 $version(1);
  configured @1 :AutoscaleSettings;
  settings @2 :AutoscaleSettings;
  leadMs @3 :Int64;
  requested @4 :UInt32;
  nextExpectation @5 :UInt64;
  expectations @6 :List(LoadExpectation);
  actions @7 :List(CapacityAction);
  totals @8 :CapacityTotals;
  incidents @9 :List(CapacityIncident);
  lateDebt @10 :Float64;
}

struct FlowSnapshot {
  measured @0 :Bool;
  readPerSecond @1 :Float64;
  writtenPerSecond @2 :Float64;
  lagMs @3 :Int64;
  unreadRecords @4 :UInt64;
  unappliedRecords @5 :UInt64;
  sourceBlocked @6 :Int32;
  shardsBlocked @7 :UInt32;
  inputLagMs @8 :Int64;
  sinkLagMs @9 :Int64;
}

struct IntervalGain {
  bytesPerSecond @0 :Float64;
  singleBytesPerSecond @1 :Float64;
  singleIntervalMs @2 :UInt32;
  checkpointsPerSecond @3 :Float64;
  singleCheckpointsPerSecond @4 :Float64;
  replayMs @5 :Float64;
  singleReplayMs @6 :Float64;
}

struct ClusterSnapshot $message {
  seq @0 :UInt64 $shown;
  wallMs @1 :Int64;
  uptimeSeconds @2 :Float64;
  state @3 :UInt8 $shown;
  failure @4 :Text $shown;
  dataDirectory @5 :Text;
  routing @6 :UInt8;
  policy @7 :IntervalPolicySetting;
  source @8 :SourceSnapshot;
  recordsApplied @9 :UInt64;
  recordsPerSecond @10 :Float64;
  bytesPerSecond @11 :Float64;
  latency @12 :LatencySnapshot;
  shards @13 :List(ShardSnapshot);
  nodes @14 :List(NodeSnapshot);
  raft @15 :RaftSnapshot;
  checkpointCount @16 :UInt64;
  checkpointBytes @17 :UInt64;
  checkpointOverhead @18 :Float64;
  checkpoints @19 :List(CheckpointInfo);
  events @20 :List(EventSnapshot);
  recoveries @21 :List(RecoverySnapshot);
  moves @22 :List(MoveSnapshot);
  movesDone @23 :UInt64;
  predictor @24 :PredictorStatus;
  boxBytes @25 :UInt64;
  diskFreeBytes @26 :UInt64;
  sink @27 :SinkSnapshot;
  deadLetters @28 :UInt64;
  refusedMessages @29 :UInt64;
  recordsPerSecondOfRun @30 :Float64;
  latencyOfRun @31 :LatencySnapshot;
  recoveriesDone @32 :UInt64;
  restoresDone @33 :UInt64;
  outputLatency @34 :LatencySnapshot;
  outputLatencyOfRun @35 :LatencySnapshot;
  plans @36 :List(PlanSnapshot);
  balance @37 :Text;
  proposals @38 :List(ProposalSnapshot);
  drills @39 :List(DrillSnapshot);
  operators @40 :List(OperatorSnapshot);
  machines @41 :List(MachineSnapshot);
  protocol @42 :UInt32;
  capacity @43 :CapacitySnapshot;
  servesHistory @44 :Bool;
  flow @45 :FlowSnapshot;
  savepoints @46 :List(SavepointSnapshot);
  listsRestorable @47 :Bool;
  stages @48 :List(StageSnapshot);
  partitions @49 :List(PartitionSnapshot);
  partition @50 :UInt32 = 4294967295;
  servesResults @51 :Bool;
  intervalGain @52 :IntervalGain;
  movePauseMs @53 :UInt32;
  job @54 :JobSnapshot;
  milestones @55 :List(Milestone);
  usage @56 :MachineUsage;
  invitations @57 :List(ClientInvitation);
  servesLogs @58 :Bool;
  time @59 :List(TimeShare);
  hotKeys @60 :List(HotKey);
  diagnosis @61 :Diagnosis;
  catalog @62 :List(CatalogEntry);
  jobName @63 :Text;
}

# model/snapshot_change.h

struct ListChange {
  gone @0 :UInt32;
  size @1 :UInt32;
  places @2 :List(UInt32);
}

struct SnapshotChange $message {
  base @0 :UInt64 $shown;
  now @1 :ClusterSnapshot;
  lists @2 :List(ListChange);
}

# model/frame.h, record.h

struct SourcePosition {
  byte @0 :UInt64;
  line @1 :UInt64;
  nextOffset @2 :UInt64;
  hash @3 :UInt64;
  cursor @4 :Data;
  latestMs @5 :Int64;
  streamTimeMs @6 :Int64;
}

struct FrameHeader {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  n @2 :UInt64 $shown;
  batch @3 :UInt64 $shown;
  part @4 :UInt32 $shown;
  parts @5 :UInt32 $shown;
  firstOffset @6 :UInt64 $shown;
  lastOffset @7 :UInt64 $shown;
  records @8 :UInt32 $shown;
  sourceAfter @9 :SourcePosition;
  wallMs @10 :Int64;
  dueAt @11 :Int64;
  eventTimeMs @12 :Int64;
  timers @13 :UInt32;
}

struct Frame $message {
  header @0 :FrameHeader $shown;
  records @1 :Data;
}

struct CheckpointData $message {
  shard @0 :UInt32 $shown;
  epoch @1 :UInt64 $shown;
  n @2 :UInt64 $shown;
  kind @3 :UInt8 $shown;
  state @4 :Data;
  outputs @5 :Data;
}

struct NamedSource {
  name @0 :Text;
  uri @1 :Text;
  options @2 :List(Text);
}

struct OperatorText {
  text @0 :Text;
  code @1 :Text;
  numbers @2 :List(Text);
  texts @3 :List(Text);
}

struct StreamSchema $message {
  source @0 :Text $shown;
  pattern @1 :Text;
  keyField @2 :Text;
  timeField @3 :Text;
  typeField @4 :Text;
  valueField @5 :Text;
  recordBytesMax @6 :UInt64;
  aggregates @8 :Text;
  version @7 :UInt32 $version(3);
  where @9 :Text;
  lets @10 :List(Text);
  operators @11 :List(OperatorText);
  sources @12 :List(NamedSource);
  dialect @13 :List(Text);
}

# model/raft.h

struct LogPlace {
  index @0 :UInt64 $shown;
  term @1 :UInt64 $shown;
}

struct RaftMembers {
  voters @0 :List(UInt32) $shown;
  learners @1 :List(UInt32) $shown;
}

struct RaftEntry $message {
  place @0 :LogPlace $shown;
  what :union $variant("RaftContent") $shown {
    nothing @1 :Void $alternative("NoCommand");
    command @2 :Data $alternative("SharedBytes");
    members @3 :RaftMembers;
  }
}

struct VoteAsked {
  trial @0 :Bool $shown;
  forTerm @1 :UInt64 $shown;
  last @2 :LogPlace $shown;
  handover @3 :Bool $shown;
}

struct VoteAnswered {
  trial @0 :Bool $shown;
  forTerm @1 :UInt64 $shown;
  granted @2 :Bool $shown;
}

struct EntriesSent {
  number @0 :UInt64 $shown;
  before @1 :LogPlace $shown;
  entries @2 :List(RaftEntry) $shown;
  commit @3 :UInt64 $shown;
}

struct EntriesAnswered {
  number @0 :UInt64 $shown;
  taken @1 :Bool $shown;
  match @2 :UInt64 $shown;
  retry @3 :LogPlace $shown;
}

struct SnapshotPart {
  number @0 :UInt64 $shown;
  last @1 :LogPlace $shown;
  members @2 :RaftMembers $shown;
  position @3 :UInt64 $shown;
  data @4 :Data;
  end @5 :Bool $shown;
}

struct SnapshotAnswered {
  number @0 :UInt64 $shown;
  last @1 :LogPlace $shown;
  position @2 :UInt64 $shown;
}

struct RaftMessage $message {
  from @0 :UInt32 $shown;
  to @1 :UInt32 $shown;
  term @2 :UInt64 $shown;
  body :union $variant("RaftBody") $shown {
    voteAsked @3 :VoteAsked;
    voteAnswered @4 :VoteAnswered;
    entriesSent @5 :EntriesSent;
    entriesAnswered @6 :EntriesAnswered;
    snapshotPart @7 :SnapshotPart;
    snapshotAnswered @8 :SnapshotAnswered;
    standNow @9 :Void $alternative("StandNow");
  }
}

struct RaftVote $message {
  term @0 :UInt64 $shown;
  given @1 :Bool $shown;
  to @2 :UInt32 $shown;
}

struct RaftBase $message {
  last @0 :LogPlace $shown;
  members @1 :RaftMembers $shown;
}

# model/cluster.h, machine_snapshot.h

struct NodePlace {
  host @0 :Text;
  zone @1 :Text;
}

struct MachineSnapshot {
  name @0 :Text;
  address @1 :Text;
  place @2 :NodePlace;
  roles @3 :Text;
  version @4 :Text;
  protocol @5 :UInt32;
  lastHeardMs @6 :Int64;
  leads @7 :Bool;
  dataFormat @8 :UInt32;
  member @9 :Int64 = -1;
  node @10 :Int64 = -1;
  leaving @11 :Bool;
  key @12 :Text;
  usage @13 :MachineUsage;
}

struct Machine {
  name @0 :Text;
  key @1 :Text;
  address @2 :Text;
  place @3 :NodePlace;
  roles @4 :UInt32;
  member @5 :UInt32;
  node @6 :UInt32;
}

struct Invitation {
  key @0 :Text;
  roles @1 :UInt32;
  untilMs @2 :Int64;
}

struct GenerationChange {
  step @0 :UInt8;
  generation @1 :UInt64;
  partitions @2 :UInt32;
  sinkStream @3 :UInt64;
}

struct Roster $message {
  cluster @0 :UInt64;
  version @1 :UInt64;
  machines @2 :List(Machine);
  invitations @3 :List(Invitation);
  nextMember @4 :UInt32;
  etcd @5 :Text;
  settings @6 :Data;
  checkpoints @7 :Text;
  replica @8 :Text;
  localAck @9 :Bool;
  sinkSecret @10 :Data;
  dataFormat @11 :UInt32;
  partitions @12 :UInt32;
  runSchema @13 :Data;
  runStream @14 :UInt64;
  runMigrated @15 :Bool;
  generation @16 :UInt64;
  change @17 :GenerationChange;
  awaitsJob @18 :Bool;
  clients @19 :List(ClientInvitation);
  plainFirstSink @20 :Bool;
  brokerMachine @21 :Text;
  choosesPartitions @22 :Bool;
}

struct NodeLife {
  term @0 :UInt64;
  incarnation @1 :UInt32;
}

struct PoisonDrill {
  kind @0 :UInt8;
  key @1 :Data;
}

struct OperatorSpec {
  name @0 :Text;
  work @1 :Bool;
  workScale @2 :Float64;
  workBusy @3 :Bool;
  workByValue @4 :Bool;
  largeState @5 :Bool;
  poison @6 :List(PoisonDrill);
}

struct OperatorMark {
  place @0 :RecordPlace;
  life @1 :UInt64;
  reason @2 :Text;
}

struct NodeJob {
  schema @0 :StreamSchema;
  operatorSpec @1 :OperatorSpec;
  operatorTimeoutNanos @2 :Int64;
  stream @3 :UInt64;
  sinkMode @4 :UInt8;
  outputBytesMax @5 :UInt64;
  repository @6 :Text;
  stateMemory @7 :UInt64;
  boxEnds @8 :List(BoxEnd);
  sinks @9 :UInt32;
}

struct BoxEnd {
  shard @0 :UInt32;
  n @1 :UInt64;
  epoch @2 :UInt64;
  outputN @3 :UInt64;
}

struct Hello {
  process @0 :UInt64;
  version @1 :Text;
  roster @2 :UInt64;
  sentAt @3 :Int64;
  life @4 :NodeLife;
  beat @5 :UInt64;
  behind @6 :Bool;
  ends @7 :Bool;
  marks @8 :List(OperatorMark);
  dataFormat @9 :UInt32;
  leaving @10 :Bool;
  usage @11 :MachineUsage;
}

struct Welcome {
  sentAt @0 :Int64;
  now @1 :Int64;
  term @2 :UInt64;
  process @3 :UInt64;
  life @4 :NodeLife;
  job @5 :List(NodeJob);
  roster @6 :List(Roster);
  marksCounted @7 :Bool;
  draining @8 :Bool;
}

struct Carried {
  from @0 :Text;
  to @1 :Text;
  life @2 :NodeLife;
  message @3 :Data;
}

struct InviteAsked {
  key @0 :Text;
  roles @1 :UInt32;
  validMs @2 :Int64;
}

struct GenerationAsked {
  from @0 :UInt64;
  change @1 :GenerationChange;
  settings @2 :Data;
}

struct RosterAsked {
  id @0 :UInt64;
  wish :union $variant("RosterWish") {
    join @1 :Machine $alternative("JoinAsked.machine");
    leave @2 :Text $alternative("LeaveAsked.name");
    invite @3 :InviteAsked;
    settings @4 :Data $alternative("SettingsAsked.settings");
    generation @7 :GenerationAsked;
    client @8 :ClientInvitation $alternative("ClientAsked.client");
  }
  dataFormat @5 :UInt32;
  supportsPartitions @6 :Bool;
}

struct RosterAnswered {
  id @0 :UInt64;
  failure @1 :Text $failure;
  failureCode @2 :UInt8;
  failureReason @4 :UInt8;
  failureAdviceBytes @5 :UInt32;
  roster @3 :Roster;
}

struct PartitionSnapshot {
  id @0 :UInt32;
  owner @1 :Text;
  target @2 :Text;
  epoch @3 :UInt64;
  state @4 :UInt8;
  inputs @5 :Text;
  inputCount @6 :UInt64;
  recordsPerSecond @7 :Float64;
  lagRecords @8 :UInt64;
  lagMs @9 :Int64;
  p99Micros @10 :Int64;
  load @11 :Int32;
  forecast @12 :Int32;
  shards @13 :UInt32;
  stateBytes @14 :UInt64;
  recordsApplied @15 :UInt64;
  restores @16 :UInt64;
  restarts @17 :UInt32;
  uptimeSeconds @18 :Float64;
  problem @19 :Text;
  logReplicas @20 :UInt32;
  recoveryEstimateMs @21 :Int64;
  movePauseMs @22 :Int64;
}

struct MovePartitionCommand {
  partition @0 :UInt32 $shown;
  machine @1 :Text $shown;
}

struct PartitionGuest {
  machine @0 :Text;
  node @1 :UInt32;
  place @2 :NodePlace;
  lent @3 :Bool;
  leaving @4 :Bool;
}

struct PartitionAssignment {
  partition @0 :UInt32;
  owner @1 :Text;
  target @2 :Text;
  epoch @3 :UInt64;
  version @4 :UInt64;
  guests @5 :List(PartitionGuest);
  live @6 :Bool;
  isPinned @7 :Bool;
  isBalanced @8 :Bool;
}

struct PartitionTable $message {
  version @0 :UInt64;
  rows @1 :List(PartitionAssignment);
  cordoned @2 :List(Text);
  draining @3 :List(Text);
  filled @4 :List(Text);
  balance @5 :UInt8;
  moves @6 :UInt64;
  failovers @7 :UInt64;
  logEnds @8 :List(UInt64);
  generation @9 :UInt64;
}

struct WorkerReport {
  partition @0 :UInt32;
  epoch @1 :UInt64;
  alive @2 :Bool;
  restarts @3 :UInt32;
  failures @4 :UInt32;
  problem @5 :Text;
  fencedBy @6 :UInt64;
  summary @7 :List(ClusterSnapshot);
}

struct ParcelNumber {
  claim @0 :UInt64;
  count @1 :UInt64;
}

struct RepairRequest {
  partition @0 :UInt32;
  id @1 :UInt64;
  objects @2 :Bool;
  inbox @3 :Text;
  after @4 :ParcelNumber;
  last @5 :ParcelNumber;
}

struct LossReport {
  logEnds @0 :List(UInt64);
  requests @1 :List(RepairRequest);
  repairs @2 :List(Text);
}

struct AgentReport {
  process @0 :UInt64;
  seq @1 :UInt64;
  term @2 :UInt64;
  version @3 :UInt64;
  leaving @4 :Bool;
  ended @5 :Bool;
  workers @6 :List(WorkerReport);
  losses @7 :LossReport;
  generation @8 :UInt64;
}

struct TableUpdate {
  process @0 :UInt64;
  term @1 :UInt64;
  base @2 :UInt64;
  version @3 :UInt64;
  rows @4 :List(PartitionAssignment);
  dismissed @5 :Bool;
  times @6 :List(TableTime);
  losses @7 :LossReport;
}

struct Relayed {
  partition @0 :UInt32;
  client @1 :Text;
  message @2 :Data;
}

struct ServicePeer {
  machine @0 :Text;
  partition @1 :UInt32;
}

struct Routed {
  service @0 :Text;
  from @1 :ServicePeer;
  to @2 :ServicePeer;
  message @3 :Data;
}

struct GuestWishes {
  nodes @0 :List(UInt32);
  any @1 :Bool;
  standby @2 :Bool;
}

struct GuestReport {
  epoch @0 :UInt64;
  version @1 :UInt64;
  inService @2 :List(UInt32);
  inUse @3 :List(UInt32);
  wishes @4 :GuestWishes;
  operatorLoad @5 :Int32;
  saturated @6 :Bool;
}

struct HandOver {
  epoch @0 :UInt64;
}

struct PartitionMessage $message {
  body :union $variant("PartitionBody") {
    report @0 :AgentReport;
    update @1 :TableUpdate;
    relayed @2 :Relayed;
    routed @3 :Routed;
    guests @4 :GuestReport;
    wishes @5 :GuestWishes;
    handOver @6 :HandOver;
  }
}

struct MachineMessage $message {
  protocol @0 :UInt32;
  cluster @1 :UInt64;
  body :union $variant("MachineBody") {
    hello @2 :Hello;
    welcome @3 :Welcome;
    carried @4 :Carried;
    asked @5 :RosterAsked;
    answered @6 :RosterAnswered;
  }
}

struct PartitionStep {
  partition @0 :UInt32;
  to @1 :UInt32;
}

struct ClusterPlanCommand {
  steps @0 :List(PlanStep);
  partitions @1 :List(PartitionStep);
}

struct ManageJobCommand {
  action @0 :UInt8;
  task @1 :UInt64;
  sql @2 :Text;
  version @3 :UInt32;
  partitions @4 :UInt32;
  fromVersion @5 :UInt32;
  reprocess @6 :Bool;
  acceptPartial @7 :Bool;
  method @8 :UInt32;
}

struct MachineLogCommand {
  machine @0 :Text;
  filter @1 :Text;
  lines @2 :UInt32;
}

struct InvitationCommand {
  name @0 :Text;
  isOperator @1 :Bool;
  revoke @2 :Bool;
}

struct JobTask {
  id @0 :UInt64;
  action @1 :UInt8;
  state @2 :UInt8;
  actor @3 :Text;
  machine @4 :Text;
  text @5 :Text;
  startedMs @6 :Int64;
  endedMs @7 :Int64;
  needsPartial @8 :Bool;
}

struct CatalogEntry {
  name @0 :Text;
  kind @1 :Text;
  reads @2 :List(Text);
  generation @3 :UInt64;
  state @4 :Text;
  machines @5 :List(Text);
  records @6 :UInt64;
  recordsPerSecond @7 :UInt64;
  lagRecords @8 :UInt64;
  lagMs @9 :UInt64;
  problem @10 :Text;
  partitions @11 :List(PartitionSnapshot);
  isInError @12 :Bool;
}

struct JobSnapshot {
  phase @0 :UInt8;
  version @1 :UInt32;
  partitions @2 :UInt32;
  generation @3 :UInt64;
  task @4 :JobTask;
}

struct Milestone {
  kind @0 :UInt8;
  wallMs @1 :Int64;
  detectedMs @2 :Int64;
  endedMs @3 :Int64;
  machine @4 :Text;
  partitions @5 :List(UInt32);
  targets @6 :List(Text);
  detail @7 :Text;
  version @8 :UInt64;
}

struct MachineUsage {
  cpuMillicores @0 :UInt32;
  cores @1 :UInt32;
  memoryBytes @2 :UInt64;
  memoryTotalBytes @3 :UInt64;
  diskFreeBytes @4 :UInt64;
  diskTotalBytes @5 :UInt64;
}

struct ClientInvitation {
  name @0 :Text;
  key @1 :Text;
  isOperator @2 :Bool;
}

struct StepCounts {
  offered @0 :UInt64;
  added @1 :UInt64;
  dropped @2 :UInt64;
}

struct TableSnapshot {
  name @0 :Text;
  address @1 :Text;
  accepted @2 :UInt64;
  filtered @3 :UInt64;
  rejected @4 :UInt64;
  recordsPerSecond @5 :Float64;
  timeColumn @6 :Text;
  delayMs @7 :Int64;
  idleMs @8 :Int64;
  settled @9 :UInt64;
}

struct BacktestStep {
  arrived @0 :Float32;
  forecast @1 :Float32;
}

struct RatePoint {
  minute @0 :Int64;
  p10 @1 :Float32;
  p50 @2 :Float32;
  p90 @3 :Float32;
}

struct RateOutlook {
  first @0 :Int64;
  stepMinutes @1 :UInt32;
  horizonSteps @2 :UInt32;
  past @3 :List(BacktestStep);
  future @4 :List(RatePoint);
}

struct TimeShare {
  kind @0 :Text;
  stage @1 :UInt32;
  name @2 :Text;
  machine @3 :Text;
  load @4 :Int32;
  line @5 :UInt32;
}

struct HotKey {
  stage @0 :UInt32;
  shard @1 :UInt32;
  key @2 :Data;
  recordsPerSecond @3 :Float64;
  stagePerSecond @4 :Float64;
}

struct Finding {
  code @0 :Text;
  severity @1 :UInt8;
  text @2 :Text;
  advice @3 :Text;
  sinceMs @4 :Int64;
  stage @5 :UInt32;
  line @6 :UInt32;
  shard @7 :UInt32;
  machine @8 :Text;
  isFailure @9 :Bool;
}

struct IncidentCause {
  code @0 :Text;
  severity @1 :UInt8;
  text @2 :Text;
  advice @3 :Text;
  beganMs @4 :Int64;
  seenMs @5 :Int64;
}

struct Incident {
  id @0 :UInt64;
  beganMs @1 :Int64;
  seenMs @2 :Int64;
  isOver @3 :Bool;
  causes @4 :List(IncidentCause);
  lagMaxMs @5 :Int64;
  rowsMissing @6 :UInt64;
  effect @7 :Text;
  revision @8 :UInt32;
  notified @9 :UInt32;
}

struct OutlookPoint {
  wallMs @0 :Int64;
  measured @1 :Float32;
  low @2 :Float32;
  expected @3 :Float32;
  high @4 :Float32;
}

struct Outlook {
  code @0 :Text;
  text @1 :Text;
  accuracy @2 :Text;
  warns @3 :Bool;
  atMs @4 :Int64;
  unit @5 :Text;
  limit @6 :Float32;
  curve @7 :List(OutlookPoint);
}

struct Diagnosis {
  summary @0 :Text;
  findings @1 :List(Finding);
  outlooks @2 :List(Outlook);
  incidents @3 :List(Incident);
  alertTarget @4 :Text;
  alertProblem @5 :Text;
  survivor @6 :Text;
}
