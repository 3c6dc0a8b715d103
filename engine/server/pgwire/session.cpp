#include "engine/server/pgwire/session.h"

#include "engine/connectors/format/utf8.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/pipeline/sql_state.h"
#include "engine/server/pgwire/commands.h"
#include "engine/server/pgwire/value_writer.h"
#include "engine/server/pgwire/values.h"

#include <chrono>

namespace foreshard::pg {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr std::size_t kMessageBytesMax = 2U << 20U;
constexpr std::size_t kOperatorMessageBytesMax = 16U << 20U;
constexpr Nanos kCheckPeerEvery = 100ms;
constexpr std::int64_t kUnknownOid = 705;

Result<std::vector<Tokens>> statementsOf(BytesView text)
{
    if (!isUtf8(text))
        return sql::withState(sql::SqlState::kInvalidEncoding,
                              Error{Errc::kInvalid, "the query is not UTF-8: convert it"});
    std::vector<Tokens> statements;
    FS_TRY_STATUS(splitStatements(text, statements, true));
    if (statements.empty()) statements.emplace_back(1);
    return statements;
}

std::size_t characterAt(BytesView text, TextPosition at)
{
    std::size_t before = 0;
    for (std::size_t i = 0; i < text.size() && at.line > 1; ++i) {
        if ((text[i] & 0xC0) != 0x80) ++before;
        if (text[i] == '\n') --at.line;
    }
    return at.line == 1 ? before + at.column : 0;
}

std::vector<bool> readFormats(BodyReader& body)
{
    std::vector<bool> isBinary;
    for (std::size_t left = body.count(); left > 0 && body.ok(); --left)
        isBinary.push_back(body.number(2) != 0);
    return isBinary;
}

bool isBinaryAt(const std::vector<bool>& formats, std::size_t i)
{
    return !formats.empty() && formats[std::min(i, formats.size() - 1)];
}

std::vector<std::int64_t> oidsOf(const sql::Fields& columns, sql::SqlDialect dialect)
{
    std::vector<std::int64_t> oids;
    for (const sql::Field& column : columns)
        oids.push_back(wireTypeOf(column.type, dialect).oid);
    return oids;
}

Bytes rowDescription(const Portal& portal, sql::SqlDialect dialect, const ClientEncoding& encoding)
{
    Bytes body;
    putNumber(body, 2, portal.rows.columns().size());
    for (std::size_t i = 0; const sql::Field& column : portal.rows.columns()) {
        body += terminated(encoding.encodedLossily(column.name));
        putNumber(body, 6, 0);  // the table and its column
        putNumber(body, 4, wireTypeOf(column.type, dialect).oid);
        putNumber(body, 2, wireTypeOf(column.type, dialect).bytes);
        putNumber(body, 4, -1);
        putNumber(body, 2, isBinaryAt(portal.isBinary, i++));
    }
    return body;
}

Bytes copyResponse(const CopyFormat& format, const sql::Fields& columns)
{
    Bytes body;
    putNumber(body, 1, format.isBinary);
    putNumber(body, 2, columns.size());
    for (std::size_t i = 0; i < columns.size(); ++i)
        putNumber(body, 2, format.isBinary);
    return body;
}

class Session {
public:
    Session(const SessionContext& context, const Settings& settings)
        : context_(context),
          wire_(context.wire),
          commands_({context.store, context.memory, [this] { return mayContinue(true); },
                     [this] { return mayContinue(false); }, context.changes, context.isOperator},
                    settings)
    {
    }

    Status run()
    {
        sendReady();
        for (bool skips = false;;) {
            FS_TRY(const Wire::Packet packet, receive());
            if (packet.type == 'X') return {};
            // The rest of a COPY that has failed.
            if (context_.isOperator && BytesView("dcf").find(packet.type) != BytesView::npos)
                continue;
            if (BytesView("QPBDECSH").find(packet.type) == BytesView::npos)
                return protocolError("the message type is not supported");
            if (skips && packet.type != 'S') continue;
            // A cancellation that arrives between two statements has no effect.
            if (std::exchange(isReady_, false)) context_.isCancelled = false;
            peerCheckedAt_ = startedAt_ = SteadyClock::now();
            const Status status = handle(packet.type, BodyReader(packet.body));
            if (!status.ok()) {
                const Error& error = status.error();
                if (error.code == Errc::kIo) return error;
                wire_.sendError("ERROR", sqlStateOf(error), error,
                                characterAt(text_, error.position), encoding());
                commands_.noteError();
            }
            skips = !status.ok() && packet.type != 'Q' && packet.type != 'S';
            if (packet.type == 'Q' || packet.type == 'S') sendReady();
        }
    }

private:
    const ClientEncoding& encoding() const { return commands_.settings().encoding(); }
    sql::SqlDialect dialect() const { return context_.store.dialect(); }

    Result<Wire::Packet> receive()
    {
        return wire_.receive(context_.isOperator ? kOperatorMessageBytesMax : kMessageBytesMax);
    }

    Status handle(char type, BodyReader body)
    {
        if (type == 'S') return commands_.endImplicitTransaction();
        if (type == 'H') return wire_.flush();
        if (type == 'Q') return query(body);
        if (type == 'P') return parse(body);
        if (type == 'B') return bind(body);
        const bool isPortal = type == 'E' || body.number(1) == 'P';
        const std::string name = body.text();
        const std::int64_t rowsMax = type == 'E' ? body.number(4) : 0;
        FS_TRY_STATUS(body.finish());
        if (type == 'C') {
            commands_.close(isPortal, name);
            wire_.send('3');
            return {};
        }
        if (!isPortal) return describeStatement(name);
        FS_TRY(const auto portal, commands_.portalNamed(name));
        if (portal->origin) text_ = portal->origin->text;
        if (type == 'D') return describe(*portal, true);
        if (Changes::handles(portal->tokens)) {
            FS_TRY(portal->isLast, isBeforeSync());
        }
        return execute(*portal, rowsMax);
    }

    // A client waits for an answer only after it has sent Sync or Flush.
    Result<bool> isBeforeSync()
    {
        if (commands_.transaction() != TransactionBlock::State::kIdle) return false;
        FS_TRY(const char next, wire_.nextType());
        startedAt_ = SteadyClock::now();
        return next == 'S';
    }

    Status mayContinue(bool isTimed)
    {
        if (context_.isCancelled)
            return Error{Errc::kTimeout, "canceling statement due to user request"};
        const auto now = SteadyClock::now();
        const Nanos own = commands_.settings().timeout();
        const bool usesOwn = own > 0ms && own < context_.timeout;
        if (isTimed && now - startedAt_ > (usesOwn ? own : context_.timeout))
            return Error{Errc::kTimeout, "canceling statement due to statement timeout"}.withAdvice(
                usesOwn ? "raise statement_timeout" : "raise --pg-timeout");
        if (now - peerCheckedAt_ < kCheckPeerEvery) return {};
        peerCheckedAt_ = now;
        return context_.channel.checkOpen();
    }

    void sendReady()
    {
        const std::uint64_t version = commands_.settingsVersion();
        if (std::exchange(reportedVersion_, version) != version) {
            for (const auto& [name, value] : commands_.settings().reported()) {
                if (reported_.contains(name) && reported_[name] == value) continue;
                reported_[name] = value;
                wire_.send('S', terminated(name) + terminated(encoding().encodedLossily(value)));
            }
        }
        wire_.send('Z', Bytes(1, static_cast<char>(commands_.transaction())));
        isReady_ = true;
    }

    Status query(BodyReader& body)
    {
        FS_TRY(text_, encoding().decoded(body.text()));
        FS_TRY_STATUS(body.finish());
        FS_TRY(std::vector<Tokens> statements, statementsOf(text_));
        for (Tokens& statement : statements) {
            const bool isLast = context_.isScript || &statement == &statements.back();
            FS_TRY(Tokens tokens, withParameters(std::move(statement), {}));
            Portal portal(context_.memory, std::move(tokens));
            portal.isLast = isLast;
            startedAt_ = SteadyClock::now();
            if (Commands::returnsRows(portal.tokens)) FS_TRY_STATUS(describe(portal, true));
            FS_TRY_STATUS(execute(portal, 0));
        }
        return {};
    }

    Status parse(BodyReader& body)
    {
        const std::string name = body.text();
        FS_TRY(text_, encoding().decoded(body.text()));
        Prepared prepared{text_};
        for (std::size_t left = body.count(); left > 0 && body.ok(); --left) {
            const std::int64_t oid = body.number(4);
            prepared.parameters.push_back(oid == kUnknownOid ? Parameter()
                                                             : Parameter{oid, oid != 0});
        }
        FS_TRY_STATUS(body.finish());
        FS_TRY(std::vector<Tokens> statements, statementsOf(text_));
        if (statements.size() > 1)
            return sql::withState(
                sql::SqlState::kSyntaxError,
                sql::planner::invalidAt(
                    statements[1][0].at,
                    "a prepared statement has several commands: send each alone"));
        prepared.tokens = std::move(statements[0]);
        FS_TRY_STATUS(commands_.addStatement(name, std::move(prepared)));
        wire_.send('1');
        return {};
    }

    Status bind(BodyReader& body)
    {
        const std::string name = body.text();
        FS_TRY(const auto prepared, commands_.statementNamed(body.text()));
        const std::vector<bool> formats = readFormats(body);
        Parameters parameters = prepared->parameters;
        if (body.count() != parameters.size())
            return Error{Errc::kCorrupt, "the number of values is wrong: pass "
                                             + std::to_string(parameters.size())};
        for (std::size_t i = 0; i < parameters.size(); ++i) {
            const std::optional<BytesView> value = body.value();
            if (!value) continue;
            FS_TRY(parameters[i].value, isBinaryAt(formats, i)
                                            ? textOfBinary(*value, parameters[i].oid, encoding())
                                            : encoding().decoded(*value));
        }
        FS_TRY(Tokens tokens, withParameters(prepared->tokens, parameters));
        const auto portal = std::make_shared<Portal>(context_.memory, std::move(tokens));
        portal->origin = prepared;
        portal->isBinary = readFormats(body);
        FS_TRY_STATUS(body.finish());
        FS_TRY_STATUS(commands_.addPortal(name, portal));
        wire_.send('2');
        return {};
    }

    Status describeStatement(const std::string& name)
    {
        FS_TRY(const auto prepared, commands_.statementNamed(name));
        text_ = prepared->text;
        Bytes types;
        putNumber(types, 2, prepared->parameters.size());
        for (const Parameter& parameter : prepared->parameters)
            putNumber(types, 4, parameter.oid);
        wire_.send('t', types);
        Status described = describeWith(prepared, prepared->parameters);
        if (!described.ok() && described.error().position.line > 0
            && describeWith(prepared, withSampleValues(prepared->parameters)).ok())
            return {};
        return described;
    }

    Status describeWith(const std::shared_ptr<Prepared>& prepared, const Parameters& parameters)
    {
        FS_TRY(Tokens tokens, withParameters(prepared->tokens, parameters));
        Portal portal(context_.memory, std::move(tokens));
        portal.origin = prepared;
        return describe(portal, false);
    }

    Status describe(Portal& portal, bool withRows)
    {
        if (!Commands::returnsRows(portal.tokens)) {
            wire_.send('n');
            return {};
        }
        FS_TRY_STATUS(commands_.run(portal, withRows));
        if (portal.origin) portal.origin->describedTypes = oidsOf(portal.rows.columns(), dialect());
        wire_.send('T', rowDescription(portal, dialect(), encoding()));
        return {};
    }

    Status execute(Portal& portal, std::int64_t rowsMax)
    {
        const bool checksTypes =
            !portal.hasRun && portal.origin && !portal.origin->describedTypes.empty();
        FS_TRY_STATUS(commands_.run(portal));
        for (const std::string& text : std::exchange(portal.notices, {}))
            wire_.sendError("NOTICE", "00000", {Errc::kInvalid, text}, 0, encoding());
        if (portal.input) return copyIn(portal);
        if (checksTypes
            && portal.origin->describedTypes != oidsOf(portal.rows.columns(), dialect()))
            return Error{
                Errc::kUnsupported,
                "the result's types differ from those described: the job has changed, or a "
                "parameter has no type: prepare the statement again, with casts"};
        if (portal.copy) beginCopy(portal);
        if (portal.copy || rowsMax <= 0) rowsMax = INT64_MAX;
        FS_TRY(const std::int64_t count, sendRows(portal, rowsMax));
        if (portal.copy && portal.copy->isBinary)
            wire_.send('d', std::exchange(copyPrefix_, {}).append(kBinaryCopyEnd));
        if (portal.copy) wire_.send('c');
        // The last statement of a message is complete only when the message is committed.
        if (portal.isLast) FS_TRY_STATUS(commands_.endImplicitTransaction());
        const std::string& tag = portal.tag;
        if (count == rowsMax || portal.rows.isSubscription())
            wire_.send('s');
        else if (tag.empty())
            wire_.send('I');
        else
            wire_.send('C', terminated(tag.ends_with(' ') ? tag + std::to_string(count) : tag));
        return wire_.flush(Wire::kBufferBytes);
    }

    Status copyIn(Portal& portal)
    {
        const RowInput input = *std::exchange(portal.input, std::nullopt);
        wire_.send('G', copyResponse(input.format, portal.rows.columns()));
        Bytes data;
        for (Wire::Packet packet; packet.type != 'c';) {
            FS_TRY(packet, receive());
            if (packet.type == 'f')
                return Error{Errc::kTimeout,
                             "COPY from stdin failed: " + BodyReader(packet.body).text()};
            if (BytesView("dcHS").find(packet.type) == BytesView::npos)
                return Error{Errc::kCorrupt,
                             "COPY was interrupted by another message: end it first"};
            if (packet.type != 'd') continue;
            FS_TRY_STATUS(portal.rows.reserve(data.size() + packet.body.size()));
            data += packet.body;
        }
        if (!input.format.isBinary && !input.format.encoding) {
            FS_TRY(data, encoding().decoded(data));
        }
        startedAt_ = SteadyClock::now();
        FS_TRY(const bool isLast, portal.origin ? isBeforeSync() : portal.isLast);
        FS_TRY(const std::uint64_t count, commands_.push(input, data, isLast));
        if (isLast) FS_TRY_STATUS(commands_.endImplicitTransaction());
        wire_.send('C', terminated("COPY " + std::to_string(count)));
        return {};
    }

    void beginCopy(const Portal& portal)
    {
        const sql::Fields& columns = portal.rows.columns();
        wire_.send('H', copyResponse(*portal.copy, columns));
        copyPrefix_ = portal.copy->isBinary ? kBinaryCopySignature : "";
        if (!portal.copy->hasHeader) return;
        Bytes line;
        for (const sql::Field& column : columns)
            appendCopyField(line, &column.name, portal.copy->isCsv);
        line.back() = '\n';
        wire_.send('d', encoding().encodedLossily(line));
    }

    // With a limit, a subscription returns after each commit, so that the client sees its rows.
    Result<std::int64_t> sendRows(Portal& portal, std::int64_t rowsMax)
    {
        Cursor& rows = portal.rows;
        sql::RowBatch cells(rows.columns());
        std::int64_t count = 0;
        while (count < rowsMax) {
            if (context_.isCancelled) FS_TRY_STATUS(mayContinue(false));
            if (std::optional<BytesView> row = rows.next()) {
                cells.clear();
                sql::unpackRow(*row, cells.columns);
                FS_TRY_STATUS(sendRow(portal, cells));
                FS_TRY_STATUS(wire_.flush(Wire::kBufferBytes));
                ++count;
                continue;
            }
            if (!rows.isSubscription() || (count > 0 && rowsMax < INT64_MAX)) break;
            FS_TRY_STATUS(wire_.flush());
            FS_TRY_STATUS(rows.awaitRows([this] { return mayContinue(false); }));
        }
        return count;
    }

    Status sendRow(const Portal& portal, const sql::RowBatch& cells)
    {
        const ValueWriter writer(commands_.settings(), dialect());
        const bool isLine = portal.copy && !portal.copy->isBinary;
        row_.clear();
        if (portal.copy) row_ += std::exchange(copyPrefix_, {});
        if (!isLine) putNumber(row_, 2, cells.columns.size());
        for (std::size_t i = 0; i < cells.columns.size(); ++i) {
            const sql::Column& column = cells.columns[i];
            const bool hasValue = !column.isNullAt(0);
            value_.clear();
            const bool isBinary = isBinaryAt(portal.isBinary, i);
            if (hasValue)
                FS_TRY_STATUS(isBinary ? writer.writeBinary(value_, column)
                                       : writer.writeText(value_, column));
            if (isLine) {
                appendCopyField(row_, hasValue ? &value_ : nullptr, portal.copy->isCsv);
                continue;
            }
            if (!isBinary && column.type.isString()) FS_TRY_STATUS(encoding().encode(value_));
            putNumber(row_, 4, hasValue ? value_.size() : SIZE_MAX);
            row_ += value_;
        }
        if (isLine) {
            row_.back() = '\n';
            FS_TRY_STATUS(encoding().encode(row_));
        }
        wire_.send(portal.copy ? 'd' : 'D', row_);
        return {};
    }

    const SessionContext& context_;
    Wire& wire_;
    Commands commands_;
    SharedBytes text_;  // of the current statement
    SteadyClock::time_point startedAt_;
    SteadyClock::time_point peerCheckedAt_;
    Settings::Values reported_;
    std::uint64_t reportedVersion_ = 0;
    bool isReady_ = false;
    Bytes copyPrefix_;  // of the next CopyData
    Bytes row_;
    Bytes value_;
};

}  // namespace

Status runSession(const SessionContext& context, const Settings& settings)
{
    return Session(context, settings).run();
}

const char* sqlStateOf(const Error& error)
{
    if (const auto code = sql::stateCodeOf(error)) return *code;
    switch (error.code) {
        case Errc::kInvalid:  // an error in the statement, or in the data
            return error.position.line > 0 ? "42000" : "22000";
        case Errc::kNotFound:  // invalid_sql_statement_name
            return "26000";
        case Errc::kGap:  // invalid_cursor_name
            return "34000";
        case Errc::kNoSpace:  // out_of_memory
            return "53200";
        case Errc::kReadOnly:
            return "25006";
        case Errc::kCorrupt:  // protocol_violation
            return "08P01";
        case Errc::kBusy:  // program_limit_exceeded
            return "54000";
        case Errc::kStale:  // in_failed_sql_transaction
            return "25P02";
        case Errc::kUnsupported:
            return "0A000";
        case Errc::kTimeout:  // query_canceled
            return "57014";
        case Errc::kUnavailable:
        case Errc::kIo:
            break;
    }
    return "55000";
}

}  // namespace foreshard::pg
