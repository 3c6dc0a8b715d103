#pragma once
// The door of a leader with three other machines, and nothing behind it: a test says what comes,
// and reads what was let in, sent and refused. No time passes.
#include "engine/cluster/membership/machine_door.h"
#include "engine/common/model/addresses.h"
#include "engine/common/wire/cluster_codec.h"
#include "tests/fuzz/memory_rig.h"

#include <map>
#include <string>
#include <vector>

namespace foreshard::test {

class DoorRig : private Strand, private Network, private Random {
public:
    static constexpr std::uint64_t kCluster = 77;
    static constexpr Term kTerm = 5;
    struct Sent {
        std::string from;
        std::string to;
        SharedBytes message;
    };

    // "edge" is this one; "voter" has kControl; "one" and "two" are nodes 0 and 1.
    static Roster roster()
    {
        const auto machine = [](const char* name, char digit, const char* roles, std::uint32_t id) {
            return Machine{
                name, std::string(64, digit), "", {}, *parseRoles(roles), MemberId{id}, NodeId{id}};
        };
        Roster made;
        made.cluster = kCluster;
        made.version = 1;
        made.partitions = 1;
        made.machines = {machine("edge", 'a', "edge", 0), machine("voter", 'b', "control", 1),
                         machine("one", 'c', "node", 0), machine("two", 'd', "node", 1)};
        made.settings = "password";
        return made;
    }
    static std::string wayOf(const std::string& name)
    {
        for (const PeerKey& key : keysOf(roster()))
            if (key.name == name) return provenName("peer:01", key);
        return provenName("peer:01", {PeerRole::kJoiner, name, std::string(64, 'e')});
    }

    DoorRig()
    {
        MachineDoor::Heard heard;
        heard.roster = [](const Roster&) {};
        heard.alone = [] {};
        heard.asked = [](const std::string&, const std::string&, const RosterAsked&) {};
        heard.machines = [](const std::vector<MachineSnapshot>&) {};
        heard.refused = [this](const std::string& text) { refused.push_back(text); };
        door.emplace(env_, MachineDoor::Options{roster().machines.front(), roster(), "1"}, heard);
        FS_CHECK(door->start().ok());
        door->lead(kTerm);
    }
    ~DoorRig() override { door.reset(); }

    void comes(const std::string& name, const Bytes& bytes)
    {
        sent.clear();
        handlers_.at(kMachinesDoor)(wayOf(name), bytes);
    }
    void comes(const std::string& name, MachineBody body, std::uint32_t protocol = kProtocol)
    {
        comes(name, encodeMachineMessage({protocol, kCluster, std::move(body)}));
    }
    void greet(const std::string& name)
    {
        Hello hello;
        hello.process = 1;
        comes(name, hello);
    }
    template <class Body>
    Body answer() const
    {
        return std::get<Body>(decodeMachineMessage(sent.back().message)->body);
    }

    std::optional<MachineDoor> door;
    std::vector<Sent> sent;
    std::vector<std::string> refused;
    Instant time{1'000'000'000};

protected:
    Instant now() const override { return time; }
    WallMillis wallNow() const override { return 0; }
    void post(Task task) override { task(); }
    void postAfter(Nanos, Task) override {}
    void spend(Nanos, bool) override {}
    Nanos used() const override { return {}; }
    Status open(const std::string& name, Strand&, Handler handler) override
    {
        handlers_[name] = std::move(handler);
        return {};
    }
    void close(const std::string& name) override { handlers_.erase(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override
    {
        sent.push_back({from, to, std::move(message)});
    }
    std::uint64_t next() override { return 1; }

    std::map<std::string, Handler> handlers_;
    fuzz::MemoryDisk disk_;
    Env env_{*this, disk_, *this, *this};
};

}  // namespace foreshard::test
