#include "engine/server/pgwire/script_channel.h"

#include <algorithm>

namespace foreshard::pg {
namespace {

constexpr std::size_t kScriptLengthBytes = 4;
constexpr std::size_t kScriptRowBytesMax = 1U << 20U;  // of all rows
constexpr std::size_t kScriptMessagesMax = 8;

Bytes clientMessage(char type, BytesView body)
{
    Bytes message(1, type);
    putNumber(message, kScriptLengthBytes, body.size() + kScriptLengthBytes);
    return message.append(body);
}

std::vector<StatementColumn> columnsOfDescription(BodyReader& body)
{
    // int8, int2, int4, float4, float8 and numeric
    constexpr auto kNumberOids = std::to_array<std::int64_t>({20, 21, 23, 700, 701, 1700});
    std::vector<StatementColumn> columns(body.count());
    for (StatementColumn& column : columns) {
        column.name = body.text();
        body.bytes(6);  // the table and its column
        column.isNumber = std::ranges::count(kNumberOids, body.number(4)) > 0;
        body.bytes(8);  // the size, the modifier and the format
    }
    return columns;
}

}  // namespace

ScriptChannel::ScriptChannel(BytesView sql, Nanos patience)
    : unsent_(clientMessage('Q', terminated(sql))
              + clientMessage('f', terminated("the workbench sends no rows: use psql"))
              + clientMessage('X', {})),
      patience_(patience)
{
}

Status ScriptChannel::read(Bytes& to)
{
    if (unsent_.empty()) return Error{Errc::kIo, "the statements expect more input"};
    to += std::exchange(unsent_, {});
    return {};
}

Status ScriptChannel::write(BytesView bytes)
{
    received_ += bytes;
    BytesView rest = received_;
    while (rest.size() > kScriptLengthBytes) {
        const auto size =
            static_cast<std::size_t>(BodyReader(rest.substr(1)).number(kScriptLengthBytes));
        if (rest.size() <= size) break;
        take(rest[0], BodyReader(rest.substr(1 + kScriptLengthBytes, size - kScriptLengthBytes)));
        rest.remove_prefix(1 + size);
    }
    received_.erase(0, received_.size() - rest.size());
    return checkOpen();
}

Status ScriptChannel::checkOpen()
{
    const std::lock_guard lock(mutex_);
    if (std::chrono::steady_clock::now() - askedAt_ < patience_) return {};
    return Error{Errc::kIo, "the statements were cancelled: the client stopped waiting for them"};
}

void ScriptChannel::take(char type, BodyReader body)
{
    const std::lock_guard lock(mutex_);
    if (type == 'T') {
        result_.columns = columnsOfDescription(body);
        result_.rows.clear();
        result_.rowCount = rowBytes_ = 0;
    }
    if (type == 'D') takeRow(body);
    if (type == 'E' || type == 'N') takeReport(type == 'E', body);
    if (type == 'C') {
        ++result_.completed;
        note(body.text());
    }
    if (type == 'Z' && body.rest() != "I" && result_.error.empty())
        result_.error = "the transaction is rolled back: it has no COMMIT: run it as a whole";
}

void ScriptChannel::takeRow(BodyReader& body)
{
    rowBytes_ += BodyReader(body).rest().size();
    if (++result_.rowCount > StatementResult::kRowsMax || rowBytes_ > kScriptRowBytesMax) return;
    std::vector<std::string>& cells = result_.rows.emplace_back().cells;
    cells.resize(body.count());
    for (std::string& cell : cells)
        cell = body.value().value_or(BytesView());
}

void ScriptChannel::takeReport(bool isError, BodyReader& body)
{
    std::string text;
    for (std::string field = body.text(); !field.empty(); field = body.text()) {
        if (field[0] == 'M' || field[0] == 'H')
            text += (text.empty() ? "" : ": ") + field.substr(1);
        if (field[0] == 'P' && isError) result_.errorAt = std::strtoull(&field[1], nullptr, 10);
    }
    if (isError)
        result_.error = std::move(text);
    else
        note(std::move(text));
}

void ScriptChannel::note(std::string message)
{
    std::vector<std::string>& messages = result_.messages;
    if (messages.size() >= kScriptMessagesMax) messages.erase(messages.begin());
    messages.push_back(std::move(message));
}

void ScriptChannel::finish(const Status& ended)
{
    const std::lock_guard lock(mutex_);
    if (!ended.ok() && result_.error.empty()) result_.error = ended.error().message;
    result_.isDone = true;
}

StatementResult ScriptChannel::result()
{
    const std::lock_guard lock(mutex_);
    askedAt_ = std::chrono::steady_clock::now();
    return result_;
}

}  // namespace foreshard::pg
