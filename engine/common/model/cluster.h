#pragma once
// Who belongs to a cluster, and what its machines say to each other. A machine is one
// `foreshard serve` with its data directory and key; a host may have several. Values only; the
// rules are in engine/cluster/membership.
#include "engine/common/base/names.h"
#include "engine/common/base/result.h"
#include "engine/common/model/data_directory.h"
#include "engine/common/model/rows/dead_letter.h"
#include "engine/common/model/status/machine_snapshot.h"
#include "engine/common/model/job/operator_spec.h"
#include "engine/common/model/rows/output.h"
#include "engine/common/model/protocol.h"
#include "engine/common/model/raft.h"
#include "engine/common/model/rows/record.h"

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace foreshard {

enum class MachineRole : std::uint8_t {
    kControl = 0,  // keeps the control log, and votes
    kEdge = 1,     // may lead: then it reads the source and is control. It has kControl, too
    kNode = 2,
    kPredictor = 3
};
template <>
inline constexpr std::array kNames<MachineRole> = {"control", "edge", "node", "predictor"};

using MachineRoles = std::uint32_t;
constexpr MachineRoles bitOf(MachineRole role) { return 1U << static_cast<unsigned>(role); }

struct Machine {
    std::string name;     // as of a PeerKey
    std::string key;      // Curve25519, in hex
    std::string address;  // "HOST:PORT", with kControl
    NodePlace place;
    MachineRoles roles = 0;
    MemberId member;  // with kControl; never given twice
    NodeId node;      // with kNode

    bool is(MachineRole role) const { return (roles & bitOf(role)) != 0; }
    friend bool operator==(const Machine&, const Machine&) = default;
};

// Whoever has the secret half of `key`, a token, may add machines with these roles.
struct Invitation {
    std::string key;
    MachineRoles roles = 0;
    WallMillis untilMs = 0;
    friend bool operator==(const Invitation&, const Invitation&) = default;
};

// A generation is a job with a number of partitions, and has its own logs and checkpoints
// (docs/internals/generations.md).
enum class GenerationStep : std::uint8_t {
    kNone = 0,
    kPreparing = 1,  // a client writes the next generation, and may have stopped the sources
    kAbandoned = 2,  // the sources are being resumed
    kSwitched = 3,   // the new partitions are starting
    kBuilding = 4    // only in the roster of the reprocessing job, which writes no sink
};
template <>
inline constexpr std::array kNames<GenerationStep> = {"none", "preparing", "abandoned", "switched",
                                                      "building"};

// Describes the next generation, or with kSwitched in a roster the previous one.
struct GenerationChange {
    GenerationStep step = GenerationStep::kNone;
    std::uint64_t generation = 0;  // as storageOf()
    std::uint32_t partitions = 0;
    std::uint64_t sinkStream = 0;  // of partition 0
    friend bool operator==(const GenerationChange&, const GenerationChange&) = default;
};

// Kept in the control log; every machine has a copy.
struct Roster {
    std::uint64_t cluster = 0;  // drawn once; not 0
    std::uint64_t version = 0;  // grows with every change
    std::vector<Machine> machines;
    std::vector<Invitation> invitations;
    std::uint32_t nextMember = 0;
    std::string etcd;  // where the control log is; empty: with the machines themselves
    // The flags of the engine, as in a file for `run --config`. Machines with kControl alone get
    // it.
    Bytes settings;
    std::string checkpoints;  // the repository
    std::string replica;      // the broker of the partition logs
    bool localAck = false;    // of an undivided cluster: its edge may have input that its log lacks
    Bytes sinkSecret;         // by which a sink in another process knows every edge
    // The format in which the cluster writes frames. It never falls; 0 stands for format 2.
    std::uint32_t dataFormat = kDataFormat;
    std::uint32_t partitions = 0;  // of the generation; 0: see isUndivided()
    // Of the `run` whose data directory the cluster has taken over.
    Bytes runSchema = {};         // its stream.schema; empty: the cluster started from scratch
    std::uint64_t runStream = 0;  // by which its sinks know it; also of a restored backup
    bool runMigrated = false;     // from data format 1
    std::uint64_t generation = 0;  // drawn for each; 0: the first
    GenerationChange change = {};
    bool awaitsJob = false;  // the settings have no job yet, so no partition runs
    std::vector<ClientInvitation> clients = {};  // from data format 4 on
    // The files and subjects of partition 0 have no suffix. From data format 6 on.
    bool plainFirstSink = false;
    // The machine that runs `replica` as its private broker; empty: none. From data format 6 on.
    std::string brokerMachine = {};
    // With `awaitsJob`: `partitions` was not given, so the first job gets its default number.
    bool choosesPartitions = false;
    // CatalogJob::id, where the list stands for a job of the catalog; see rosterOfJob().
    std::uint64_t job = 0;
    friend bool operator==(const Roster&, const Roster&) = default;
};

// Names the internal streams and the repositories of the partitions.
inline std::uint64_t storageOf(const Roster& roster)
{
    return roster.generation != 0 ? roster.generation : roster.cluster;
}

// In place of Roster::cluster for the sinks of a partitioned cluster, so that partition 0 has this
// stream; see partitionStream().
constexpr std::uint64_t sinkClusterOf(std::uint64_t firstStream) { return firstStream - 2; }
inline std::uint64_t sinkClusterOf(const Roster& roster)
{
    return roster.runStream != 0 ? sinkClusterOf(roster.runStream) : roster.cluster;
}

// One life of a node under one leader; what is said in any other is void.
struct NodeLife {
    Term term = 0;
    std::uint32_t incarnation = 0;  // 0: there is none
    friend bool operator==(const NodeLife&, const NodeLife&) = default;
};

// All that a node must know to begin.
struct NodeJob {
    StreamSchema schema;
    OperatorSpec operatorSpec;
    std::int64_t operatorTimeoutNanos = 0;
    std::uint64_t stream = 0;  // 0: there is no sink
    SinkMode sinkMode = SinkMode::kCommitted;
    std::uint64_t outputBytesMax = 0;
    std::string repository;  // of checkpoints
    std::uint64_t stateMemory = 0;  // --state-memory; 0: no limit
    BoxEnds boxEnds = {};           // at the start of the term; older leaders send none
    // A checksum of a partition's sinks. An added sink lacks the outputs that a running shard has
    // sent since its checkpoint, so the node must restore its shards.
    std::uint32_t sinks = 0;
};

// Every machine -> every machine with kControl, ten times a second.
struct Hello {
    std::uint64_t process = 0;  // drawn at its start
    std::string version;        // of its program
    std::uint64_t roster = 0;   // the version that it has
    Instant sentAt;             // by its own clock; comes back
    NodeLife life;              // that its node is in
    std::uint64_t beat = 0;     // see NodePulse
    bool behind = false;
    bool ends = false;                     // its last word
    std::vector<OperatorMark> marks = {};  // that earlier processes there have left
    // The newest that it reads; 0 stands for format 2.
    std::uint32_t dataFormat = kDataFormat;
    bool leaving = false;  // about to stop: its node is to be drained
    MachineUsage usage = {};
};
// The answer.
struct Welcome {
    Instant sentAt;                   // of the Hello
    Instant now;                      // by the clock of who answers
    Term term = 0;                    // in which it leads; 0: it does not
    std::uint64_t process = 0;        // of the Hello
    NodeLife life = {};               // that the node is to be in
    std::vector<NodeJob> job = {};    // one, while the node is in another
    std::vector<Roster> roster = {};  // one, when it has a newer one
    bool marksCounted = false;
    bool draining = false;  // the leaving node should keep running
};
// A message of one part of the engine for another, or of a client for the leader and back.
struct Carried {
    std::string from;
    std::string to;
    NodeLife life;  // of the node that it is of or for
    SharedBytes message;
};

struct JoinAsked {
    Machine machine;  // `member` and `node` are given by the leader
};
struct LeaveAsked {
    std::string name;
};
struct InviteAsked {
    std::string key;  // empty: all invitations end
    MachineRoles roles = 0;
    std::int64_t validMs = 0;
};
struct SettingsAsked {
    Bytes settings;
};
struct GenerationAsked {
    std::uint64_t from = 0;  // the asker's Roster::generation
    GenerationChange change = {};
    Bytes settings = {};  // with kPreparing those in effect, with kSwitched the new ones
};
struct ClientAsked {
    ClientInvitation client = {};  // without a key: the invitation of that name is revoked
};
using RosterWish =
    std::variant<JoinAsked, LeaveAsked, InviteAsked, SettingsAsked, GenerationAsked, ClientAsked>;
// Repeated until the leader answers; the others say nothing.
struct RosterAsked {
    std::uint64_t id = 0;
    RosterWish wish;
    std::uint32_t dataFormat = kDataFormat;  // of the asking program, as in Hello
    bool supportsPartitions = true;  // the previous release refuses a join without it
    std::uint64_t job = 0;           // Roster::job
};
struct RosterAnswered {
    std::uint64_t id = 0;
    std::optional<Error> failure;
    Roster roster;
};

using MachineBody = std::variant<Hello, Welcome, Carried, RosterAsked, RosterAnswered>;
struct MachineMessage {
    std::uint32_t protocol = kProtocol;
    std::uint64_t cluster = 0;
    MachineBody body;
};

}  // namespace foreshard
