#pragma once
// RaftScript plays a text with a few Raft members and writes down what they do. A command stands at
// the beginning of a line, what came of it indented below it; a recorded script is one that plays
// to itself. After the way etcd's Raft is tested.
//
//   start 1 2 3 [with 4 5]   voters, and members that know nothing yet
//   stand 2                  so much time passes that member 2 stands for election, and only it
//   pass 300                 milliseconds, in which only leaders do something
//   run 300                  the same, and everything is delivered
//   deliver [1>2 [N]]        everything that is on its way, with what comes of it; or N of one way
//   lose [1>2]               instead of delivering
//   cut 1 ... / join         what goes to and from these members is lost, from now on / no longer
//   propose 1 7              command 7
//   read 1, hand 1 2, members 1 voters 1 2 learners 3, snapshot 1
//   slow 1 / disk 1          writes of member 1 wait / until here
//   crash 1 [N]              N of the waiting writes have reached the disk
//   restart 1
//   show                     members and logs
#include "engine/simulation/raft/raft_host.h"

#include <deque>
#include <map>
#include <set>
#include <sstream>
#include <string>

namespace foreshard::test {

class RaftScript {
public:
    // Everything in `text` that is no outcome, with the outcomes of today.
    static std::string play(const std::string& text);

private:
    void run(const std::string& line);
    void start(std::istringstream& words);
    void deliver(std::istringstream& words);
    void change(MemberId id, std::istringstream& words);
    void command(const std::string& name, MemberId id, std::istringstream& words);
    void pass(Nanos time, bool deliver);
    void deliverFirst(std::deque<RaftMessage>::iterator message);
    // What comes of a step of `id`.
    void after(MemberId id, RaftEffects effects);
    void finishWrites(MemberId id);
    void show();
    void say(const std::string& what) { out_ << "    " << what << "\n"; }

    Instant now_{1'000'000'000};
    std::map<MemberId, RaftHost> hosts_;
    std::deque<RaftMessage> messages_;
    std::set<MemberId> cut_;
    std::set<MemberId> slow_;
    std::ostringstream out_;
};

}  // namespace foreshard::test
