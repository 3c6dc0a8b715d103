#pragma once
// MachineDoor is the Network of a machine: it carries messages for other machines there, and lets a
// message in if the sender's machine has the role for it. Clients may come to any machine; the door
// passes them on to the leader.
//
// Every machine dials every one with kControl, and says Hello several times a second. Replies go
// back the way that Hello came. Raft uses the sender's own connection, and so never waits for them.
//
// Lives on the strand of its Env; Network may be called on any.
#include "engine/cluster/membership/machine_table.h"
#include "engine/cluster/membership/node_port.h"
#include "engine/common/env/env.h"
#include "engine/control/control_options.h"

#include <functional>
#include <map>
#include <optional>
#include <string>

namespace foreshard {

// Where the network is to deliver what comes from other machines, and from ctl and consoles.
inline constexpr char kMachinesDoor[] = "door/machines";
inline constexpr char kClientsDoor[] = "door/clients";
// The coordinator addresses an agent as kAgent plus the machine's name.
inline constexpr char kCoordinator[] = "coordinator";
inline constexpr char kAgent[] = "agent/";
// The same for the routers of any two machines. Without a name: the leader's.
inline constexpr char kRouter[] = "router/";

class MachineDoor final : public Network {
public:
    struct Options {
        Machine self;
        Roster roster;
        std::string version;  // of the program
        std::uint32_t protocol = kProtocol;
    };
    // All are called on the door's strand.
    struct Heard {
        std::function<void(const Roster&)> roster;  // a newer one
        std::function<void(const std::string& from, const std::string& key, RosterAsked)> asked;
        std::function<void(std::vector<MachineSnapshot>)> machines;  // ten times a second
        std::function<void(const std::string&)> refused;             // each time; who sent what
        std::function<void()> alone;  // no leader was heard for long; again and again
        std::function<void()> led = {};  // a leader is heard; each time
        // A client's message while this machine does not lead; it is also passed on.
        std::function<void(const std::string& client, const SharedBytes&)> overheard = {};
    };

    MachineDoor(Env& env, Options options, Heard heard);
    ~MachineDoor() override;
    MachineDoor(const MachineDoor&) = delete;
    MachineDoor& operator=(const MachineDoor&) = delete;

    Status start();
    // 0: this machine has stopped leading.
    void lead(Term term) { term_ = term; }
    void adopt(const Roster& roster);
    void reportUsage(const MachineUsage& usage) { hello_.usage = usage; }
    void answer(const std::string& to, RosterAnswered answered);
    const Roster& roster() const { return table_.roster(); }
    std::vector<MachineSnapshot> machines() const { return table_.snapshot({}, env_.strand.now()); }
    Slowdowns slowdowns() const { return table_.slowdowns(env_.strand.now()); }

    Status open(const std::string& name, Strand& strand, Handler handler) override
    {
        return env_.network.open(name, strand, std::move(handler));
    }
    void close(const std::string& name) override { env_.network.close(name); }
    void send(const std::string& from, const std::string& to, SharedBytes message) override;

private:
    void tick();
    void take(const std::string& from, const SharedBytes& bytes);
    void take(const Machine& sender, const std::string& from, MachineBody body);
    void onHello(const Machine& sender, const std::string& from, const Hello& hello);
    void onWelcome(const Machine& sender, const Welcome& welcome);
    // False: no machine that keeps the rules sends that.
    bool onCarried(const Machine& sender, Carried carried);
    bool fromClient(const Machine& sender, Carried carried);
    void carry(Carried carried);
    void toLeader(Carried carried);
    void say(const std::string& way, MachineBody body);

    Env& env_;
    Options options_;
    Heard heard_;
    MachineTable table_;
    Hello hello_;  // the next one
    struct Leader {
        std::string key;  // empty: none was heard yet
        Term term = 0;
        Instant heard = {};
    } leader_;
    Term term_ = 0;  // while this machine leads
    Lifetime lifetime_;
};

}  // namespace foreshard
