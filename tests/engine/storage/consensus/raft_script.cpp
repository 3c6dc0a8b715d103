#include "tests/engine/storage/consensus/raft_script.h"

#include "engine/common/base/overloaded.h"
#include "engine/storage/consensus/role_text.h"

#include <algorithm>
#include <utility>

namespace foreshard::test {
namespace {

std::string text(LogPlace place)
{
    return std::to_string(place.index) + "/" + std::to_string(place.term);
}

std::string text(const RaftMembers& members)
{
    std::string out;
    for (const MemberId id : members.voters)
        out += " " + std::to_string(id.value);
    for (const MemberId id : members.learners)
        out += " (" + std::to_string(id.value) + ")";
    return out;
}

std::string text(const RaftEntry& entry)
{
    const std::string what =
        std::visit(Overloaded{[](NoCommand) { return std::string("-"); },
                              [](const SharedBytes& bytes) {
                                  return std::to_string(ClientCommand::decode(bytes).number);
                              },
                              [](const RaftMembers& members) { return "members" + text(members); }},
                   entry.what);
    return text(entry.place) + ":" + what;
}

std::string text(const std::vector<RaftEntry>& entries)
{
    std::string out;
    for (const RaftEntry& entry : entries)
        out += " " + text(entry);
    return out;
}

std::string text(const RaftBody& body)
{
    return std::visit(Overloaded{[](const VoteAsked& asked) {
                                     return std::string(asked.trial ? "would you vote" : "vote")
                                            + " for term " + std::to_string(asked.forTerm)
                                            + "? my log ends at " + text(asked.last);
                                 },
                                 [](const VoteAnswered& answer) {
                                     const std::string yes = answer.trial ? "I would" : "yes";
                                     return (answer.granted ? yes : "no") + ", term "
                                            + std::to_string(answer.forTerm);
                                 },
                                 [](const EntriesSent& sent) {
                                     return "behind " + text(sent.before) + ":" + text(sent.entries)
                                            + ", committed " + std::to_string(sent.commit);
                                 },
                                 [](const EntriesAnswered& answer) {
                                     return answer.taken ? "have " + std::to_string(answer.match)
                                                         : "no, try " + text(answer.retry);
                                 },
                                 [](const SnapshotPart& part) {
                                     return "snapshot of " + text(part.last) + " from "
                                            + std::to_string(part.position)
                                            + (part.end ? " to the end" : "");
                                 },
                                 [](const SnapshotAnswered& answer) {
                                     return "go on at " + std::to_string(answer.position);
                                 },
                                 [](StandNow) { return std::string("stand now"); }},
                      body);
}

}  // namespace

std::string RaftScript::play(const std::string& text)
{
    RaftScript script;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        if (line.starts_with("    ")) continue;
        script.out_ << line << "\n";
        if (!line.empty() && line.front() != '#') script.run(line);
    }
    return script.out_.str();
}

void RaftScript::run(const std::string& line)
{
    std::istringstream words(line);
    std::string name;
    words >> name;
    if (name == "start") return start(words);
    if (name == "deliver" || name == "lose") return deliver(words);
    if (name == "show") return show();
    if (name == "join") return cut_.clear();
    std::uint32_t number = 0;
    if (name == "cut") {
        while (words >> number)
            cut_.insert({number});
        return;
    }
    words >> number;
    if (name == "pass" || name == "run")
        return pass(std::chrono::milliseconds(number), name == "run");
    command(name, {number}, words);
}

void RaftScript::start(std::istringstream& words)
{
    RaftMembers members;
    std::vector<MemberId> others;
    auto* into = &members.voters;
    for (std::string word; words >> word;) {
        if (word == "with") {
            into = &others;
        } else {
            into->push_back({static_cast<std::uint32_t>(std::stoul(word))});
        }
    }
    const auto add = [&](MemberId id, const RaftMembers& known) {
        RaftCore::Options options;
        options.id = id;
        options.seed = id.value;
        options.limits.messageBytes = 1;  // one entry each
        hosts_.try_emplace(id, now_, options, known, 20);
    };
    for (const MemberId id : members.voters)
        add(id, members);
    for (const MemberId id : others)
        add(id, {});
}

void RaftScript::command(const std::string& name, MemberId id, std::istringstream& words)
{
    RaftHost& host = hosts_.at(id);
    std::uint32_t number = 0;
    RaftEffects effects;
    Status status;
    if (name == "restart") {
        host.restart(now_);
    } else if (name == "crash") {
        words >> number;
        host.crash(number);
        return;
    } else if (name == "slow") {
        slow_.insert(id);
    } else if (name == "disk") {
        slow_.erase(id);
    } else if (name == "snapshot") {
        host.makeSnapshot();
    } else if (name == "members") {
        return change(id, words);
    } else if (name == "stand") {
        now_ = std::max(now_, host.core()->due());
        host.core()->tick(now_, effects);
    } else if (name == "read") {
        status = host.core()->read(now_, 1, effects);
    } else if (name == "hand") {
        words >> number;
        status = host.core()->handOver(now_, {number}, effects);
    } else if (name == "propose") {
        words >> number;
        const auto place = host.core()->propose(now_, {ClientCommand{1, number}.encode()}, effects);
        if (!place.ok()) status = place.error();
    } else {
        status = Error{Errc::kInvalid, "no such command"};
    }
    if (!status.ok()) say(status.error().message);
    after(id, std::move(effects));
}

void RaftScript::change(MemberId id, std::istringstream& words)
{
    RaftMembers members;
    auto* into = &members.voters;
    for (std::string word; words >> word;) {
        if (word == "voters" || word == "learners") {
            into = word == "voters" ? &members.voters : &members.learners;
        } else {
            into->push_back({static_cast<std::uint32_t>(std::stoul(word))});
        }
    }
    RaftEffects effects;
    const Status status = hosts_.at(id).core()->changeMembers(now_, members, effects);
    if (!status.ok()) say(status.error().message);
    after(id, std::move(effects));
}

void RaftScript::pass(Nanos time, bool deliver)
{
    for (const Instant end = now_ + time; now_ < end;) {
        now_ = std::min(end, now_ + 50ms);
        for (auto& [id, host] : hosts_) {
            if (host.core() == nullptr || host.core()->leading() == nullptr) continue;
            RaftEffects effects;
            host.core()->tick(now_, effects);
            after(id, std::move(effects));
        }
        while (deliver && !messages_.empty())
            deliverFirst(messages_.begin());
    }
}

void RaftScript::deliver(std::istringstream& words)
{
    const bool lose = words.str().starts_with("lose");
    std::string way;
    std::size_t count = ~std::size_t{0};
    const bool one = static_cast<bool>(words >> way);
    if (!(words >> count)) count = ~std::size_t{0};
    const auto wanted = [&](const RaftMessage& message) {
        return !one
               || way
                      == std::to_string(message.from.value) + ">"
                             + std::to_string(message.to.value);
    };
    // Of one way: what is on it now. Of all: until nothing moves any more.
    if (one)
        count = std::min(count, static_cast<std::size_t>(std::ranges::count_if(messages_, wanted)));
    for (; count > 0; --count) {
        const auto next = std::ranges::find_if(messages_, wanted);
        if (next == messages_.end()) return;
        if (lose) {
            messages_.erase(next);
        } else {
            deliverFirst(next);
        }
    }
}

void RaftScript::deliverFirst(std::deque<RaftMessage>::iterator next)
{
    const RaftMessage message = *next;
    messages_.erase(next);
    RaftHost& host = hosts_.at(message.to);
    if (cut_.contains(message.from) || cut_.contains(message.to) || host.core() == nullptr) return;
    say(std::to_string(message.from.value) + ">" + std::to_string(message.to.value) + " "
        + text(message.body));
    RaftEffects effects;
    host.core()->receive(now_, message, effects);
    after(message.to, std::move(effects));
}

void RaftScript::after(MemberId id, RaftEffects effects)
{
    for (RaftEffect& effect : hosts_.at(id).take(std::move(effects))) {
        const std::string who = nameOf(id) + ": ";
        std::visit(
            Overloaded{[&](SendToMember& send) { messages_.push_back(std::move(send.message)); },
                       [&](const Apply& apply) { say(who + "applies" + text(apply.entries)); },
                       [&](const ReadReady& ready) {
                           say(who + "may read at " + std::to_string(ready.index));
                       },
                       [&](const RoleChange& change) { say(describe(id, change)); },
                       [](const auto&) {}},
            effect);
    }
    if (!slow_.contains(id)) finishWrites(id);
}

void RaftScript::finishWrites(MemberId id)
{
    while (hosts_.at(id).pending() > 0) {
        RaftEffects effects;
        hosts_.at(id).finishWrite(now_, effects);
        after(id, std::move(effects));
    }
}

void RaftScript::show()
{
    for (const auto& [id, host] : hosts_) {
        if (host.core() == nullptr) {
            say(nameOf(id) + " is down");
            continue;
        }
        const RaftSelf& self = host.core()->self();
        const LogPlace base = self.log.base();
        std::string line = nameOf(id) + ": " + nameOf(host.core()->role()) + " in term "
                           + std::to_string(self.term) + ", committed "
                           + std::to_string(self.commit) + ", members" + text(self.log.members())
                           + ", log";
        if (base.index > 0) line += " [" + text(base) + "]";
        if (self.log.last().index > base.index)
            line += text(self.log.from(base.index + 1, ~std::size_t{0}));
        say(line);
    }
}

}  // namespace foreshard::test
