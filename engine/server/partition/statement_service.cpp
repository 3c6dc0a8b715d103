#include "engine/server/partition/statement_service.h"

#include "engine/common/env/real/helper_thread.h"
#include "engine/control/view/command_reply.h"
#include "engine/server/pgwire/script_channel.h"

namespace foreshard {
namespace {

constexpr Nanos kTicketLasts = 60s;  // after its last use
constexpr std::size_t kOpenTicketsMax = 32;
constexpr std::size_t kFinishedTicketsMax = 32;
constexpr std::size_t kStatementBytesMax = 1U << 20U;

class StatementService final : public CoordinatorService {
public:
    StatementService(pg::Server& server, CoordinatorPort port)
        : server_(server), port_(std::move(port))
    {
    }

    void tick() override
    {
        std::erase_if(tickets_, [now = port_.view.now()](const auto& one) {
            return now - one.second.usedAt > kTicketLasts;
        });
    }

    Result<bool> take(const std::string& client, const Command& command) override
    {
        const auto* const asked = std::get_if<ManageJobCommand>(&command.body);
        if (asked == nullptr || asked->action != JobAction::kRunStatements) return false;
        if (command.dryRun || asked->sql.size() > kStatementBytesMax)
            return Error{Errc::kInvalid, "statements have no dry run, and at most 1 MiB"}
                .withAdvice("use psql");
        FS_TRY(StatementResult result, asked->task == 0 ? issue() : run(*asked, command.actor));
        CommandReply reply = accepted({}, command, {});
        reply.job = encodeFields(std::move(result));
        port_.clients.send(client, reply);
        return true;
    }

private:
    struct Ticket {
        Nanos usedAt{0};
        std::shared_ptr<pg::ScriptChannel> script = {};
    };

    Result<StatementResult> issue()
    {
        if (tickets_.size() >= kOpenTicketsMax + kFinishedTicketsMax)
            return Error{Errc::kBusy, "too many statements are running"}.withAdvice("try again");
        const std::uint64_t ticket = port_.env.random.next() | 1U;
        tickets_[ticket].usedAt = port_.view.now();
        return StatementResult{ticket};
    }

    Result<StatementResult> run(const ManageJobCommand& asked, const std::string& actor)
    {
        const auto found = tickets_.find(asked.task);
        if (found == tickets_.end())
            return Error{Errc::kStale, "the outcome is unknown: the leader has changed"}.withAdvice(
                "check what the statements have done before you repeat them");
        Ticket& ticket = found->second;
        ticket.usedAt = port_.view.now();
        if (!ticket.script) {
            ticket.script = std::make_shared<pg::ScriptChannel>(asked.sql, kTicketLasts);
            startHelperThread("fs-statements", [&server = server_, script = ticket.script, actor] {
                script->finish(
                    server.runOperatorSession(*script, actor.empty() ? "console" : actor));
            }).detach();
        }
        StatementResult result = ticket.script->result();
        if (result.isDone) forgetOldest(asked.task);
        return result;
    }

    // A finished ticket stays for a while, because its last reply may be lost.
    void forgetOldest(std::uint64_t finished)
    {
        std::erase_if(finished_, [&](std::uint64_t id) { return id == finished; });
        finished_.push_back(finished);
        if (finished_.size() <= kFinishedTicketsMax) return;
        tickets_.erase(finished_.front());
        finished_.erase(finished_.begin());
    }

    pg::Server& server_;
    CoordinatorPort port_;
    std::map<std::uint64_t, Ticket> tickets_;
    std::vector<std::uint64_t> finished_;  // oldest first
};

}  // namespace

std::unique_ptr<CoordinatorService> makeStatementService(pg::Server& server,
                                                         const CoordinatorPort& port)
{
    return std::make_unique<StatementService>(server, port);
}

}  // namespace foreshard
