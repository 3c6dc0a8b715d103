#include "ui/workbench/cluster_statements.h"

#include "engine/common/model/plain_text.h"
#include "engine/common/model/scaling/statement_result.h"
#include "ui/workbench/sql_statements.h"

#include <QDeadlineTimer>
#include <QObject>
#include <QThread>

namespace foreshard::ui {
namespace {

constexpr std::chrono::milliseconds kStatementReplyWait{3000};
constexpr std::chrono::milliseconds kStatementStep{700};
constexpr int kStatementTries = 5;
constexpr unsigned long kStatementPollMs = 40;

// The leader runs a ticket's statements once, so a command without a reply can be repeated.
Result<StatementResult> askForStatements(const AskEngine& cluster, const ManageJobCommand& asked)
{
    Command command;
    command.body = asked;
    for (int tries = 1;; ++tries) {
        const Result<CommandReply> reply = cluster(command, kStatementReplyWait);
        if (reply.ok()) return decodeFields<StatementResult>(reply->job);
        if (reply.error().code != Errc::kTimeout) return reply.error();
        if (tries < kStatementTries) continue;
        if (asked.task == 0) return reply.error();
        return Error{
            Errc::kTimeout,
            QObject::tr("The cluster does not reply, so the outcome is unknown. Check what "
                        "the statements have done before you repeat them.")
                .toStdString()};
    }
}

Error failureOfStatements(const StatementResult& result, const QString& sql)
{
    QString text = QString::fromStdString(result.error);
    if (result.errorAt > 0) {
        const QList<uint> before = sql.toUcs4().mid(0, static_cast<qsizetype>(result.errorAt) - 1);
        text = QObject::tr("Line %1: %2").arg(before.count('\n') + 1).arg(text);
    }
    if (result.completed > 0)
        text = QObject::tr("Statement %1 failed. %2").arg(result.completed + 1).arg(text);
    return {Errc::kInvalid, text.toStdString()};
}

QueryRows rowsOfStatements(const StatementResult& result)
{
    ResultRows shown;
    for (const StatementColumn& column : result.columns) {
        shown.headers.push_back(printable(column.name));
        shown.kinds.push_back(column.isNumber ? ColumnKind::kNumber : ColumnKind::kText);
    }
    for (const StatementRow& row : result.rows) {
        std::vector<std::string>& cells = shown.rows.emplace_back();
        for (const std::string& cell : row.cells)
            cells.push_back(printable(cell));
        cells.resize(shown.headers.size());
    }
    shown.all = shown.fitting = result.rowCount;
    using Coverage = QueryRows::Coverage;
    QueryRows rows{result.isDone ? Coverage::kStatements : Coverage::kRunningStatements};
    rows.outputs = std::make_shared<std::vector<QueryRows::Output>>(
        1, QueryRows::Output{"result", std::move(shown)});
    rows.messages = result.messages;
    return rows;
}

}  // namespace

std::optional<Change> changeOfStatements(const QString& sql)
{
    const auto isAnyOf = [](const SqlToken& token, const QStringList& words) {
        return words.contains(token.text, Qt::CaseInsensitive);
    };
    const QStringList reading = QStringLiteral("select show subscribe table values").split(u' ');
    const QStringList destroying = QStringLiteral("delete drop truncate").split(u' ');
    bool changes = false;
    bool destroys = false;
    for (const EditorStatement& one : statementsOf(sql)) {
        if (one.tokens.empty()) continue;
        changes = changes || !isAnyOf(one.tokens.front(), reading);
        destroys = destroys || isAnyOf(one.tokens.front(), destroying);
    }
    if (!changes) return std::nullopt;
    return Change{
        .title = QObject::tr("Run the statements on the cluster"),
        .verb = QObject::tr("Run"),
        .warning = destroys ? QObject::tr("They permanently delete objects or rows.") : QString()};
}

PreparedQuery statementsOnCluster(const QString& sql, const AskEngine& cluster)
{
    auto step = [sql, cluster, asked = ManageJobCommand{JobAction::kRunStatements}](
                    std::uint64_t /*rowsMax*/) mutable -> Result<QueryRows> {
        if (asked.task == 0) {
            FS_TRY(const StatementResult issued, askForStatements(cluster, asked));
            asked.task = issued.ticket;
            asked.sql = sql.toStdString();
        }
        for (const QDeadlineTimer until(kStatementStep);; QThread::msleep(kStatementPollMs)) {
            FS_TRY(const StatementResult result, askForStatements(cluster, asked));
            if (result.isDone && !result.error.empty()) return failureOfStatements(result, sql);
            if (result.isDone || until.hasExpired()) return rowsOfStatements(result);
        }
    };
    return {.query = std::move(step)};
}

}  // namespace foreshard::ui
