#include "app/console/workbench/table_declaration.h"

#include "app/console/workbench/table_shape.h"
#include "app/console/workbench/time_survey.h"
#include "engine/common/base/letter_case.h"
#include "engine/common/model/connectors/registry.h"
#include "engine/common/model/job/sql_lexer.h"
#include "engine/query/pipeline/scalar/value_text.h"
#include "engine/query/pipeline/table/sql_words.h"
#include "engine/server/sql/column_inference.h"
#include "ui/workbench/watermark_delay.h"

#include <QDir>
#include <QRegularExpression>

namespace foreshard {
namespace {

constexpr char kMessageTime[] = "message_time";

std::string pathOfRequest(const ui::WantedTable& request)
{
    return QDir::cleanPath(QString::fromStdString(request.address + '/' + request.item))
        .toStdString();
}

std::string freeTableName(const ui::WantedTable& request)
{
    static const QRegularExpression kOther(QStringLiteral("[^\\p{L}0-9]+"));
    QString label = QString::fromStdString(request.item);
    if (request.address.starts_with('/')) {
        const QFileInfo file(QString::fromStdString(pathOfRequest(request)));
        label = file.baseName().remove(kOther).isEmpty() ? file.dir().dirName() : file.baseName();
    }
    std::string stem =
        label.toLower().split(kOther, Qt::SkipEmptyParts).join(u'_').left(48).toStdString();
    if (stem.empty()) stem = "input";
    if (request.role == TableRole::kSink) stem += "_sink";
    std::string name = stem;
    for (int n = 2; std::ranges::count(request.takenNames, name, lowerCase) > 0; ++n)
        name = stem + '_' + std::to_string(n);
    return writtenName(name);
}

// Fills lines, so that a few tables and a query fit the editor.
std::string wrappedList(std::string text, const std::vector<std::string>& items)
{
    constexpr std::size_t kLineMax = 84;
    for (const std::string& item : items) {
        const bool fits = text.size() - (text.rfind('\n') + 1) + item.size() <= kLineMax
                          && !item.starts_with("WATERMARK ");
        text.append(&item == items.data() ? "" : fits ? ", " : ",\n    ") += item;
    }
    return text;
}

std::string createStatement(const std::string& name, const ListedTable& table)
{
    std::vector<std::string> options;
    options.reserve(table.options.size());
    for (auto [option, value] : table.options) {
        if (option == "null" || option.find('.') != std::string::npos)
            option = inQuotes(option, '\'');
        else
            std::ranges::replace(option, '-', '_');
        options.push_back(option + " = " + inQuotes(value, '\''));
    }
    std::string text = "CREATE TABLE " + name;
    text = table.columns.empty() ? text + '\n'
                                 : wrappedList(text + " (\n    ", table.columns) + "\n) ";
    return wrappedList(text + "WITH (", options) + ");";
}

// `time` may be empty, or kMessageTime.
ListedTable tableWithTime(const TableShape& shape, const std::string& time, std::int64_t delayMs)
{
    ListedTable table = shape.table;
    for (const sql::Field& field : shape.declaresFields ? shape.fields : sql::Fields()) {
        const bool converts = field.name == time && field.type.kind != sql::TypeKind::kTimestamp;
        table.columns.push_back(writtenColumn(
            {field.name, converts ? sql::DataType{sql::TypeKind::kTimestamp} : field.type}));
    }
    if (time.empty()) return table;
    const std::string name = writtenName(time);
    if (std::ranges::count(shape.fields, time, &sql::Field::name) == 0)
        table.columns.push_back(name + " TIMESTAMPTZ METADATA FROM 'timestamp'");
    table.columns.push_back("WATERMARK FOR " + name + " AS " + name + " - "
                            + ui::intervalSql(delayMs));
    // The engine needs up to 4 s to tell a quiet broker from one that hangs.
    table.options.emplace_back("idle", shape.isStream ? "10s" : "5s");
    return table;
}

Result<ui::TimeSurvey> surveyColumn(const TableShape& shape, const std::string& time,
                                    const SurveyLimits& limits)
{
    ListedTable table = tableWithTime(shape, time, 0);
    // Which jumps in time are plausible depends on the delay that is being measured.
    table.options.emplace_back("max_future", "off");
    if (shape.isStream)
        table.columns.emplace_back("surveyed_part BIGINT METADATA FROM 'partition'");
    return surveyTimes(createStatement("t", table) + "SELECT * FROM t", limits);
}

// The event time is the one that most rows have and that is best in order: not a date of birth, and
// not a delivery that is still to come.
std::string chooseTimeColumn(const TableShape& shape, const std::stop_token& stop)
{
    constexpr std::size_t kCandidatesMax = 6;
    if (shape.times.empty()) return shape.isStream && !shape.isChangelog ? kMessageTime : "";
    std::string best = shape.times.front();
    if (shape.times.size() == 1) return best;
    std::pair<std::uint64_t, std::int64_t> least{UINT64_MAX, 0};
    for (std::size_t i = 0; i < std::min(shape.times.size(), kCandidatesMax); ++i) {
        const auto survey = surveyColumn(shape, shape.times[i], {2000, 10s, stop});
        if (!survey.ok() || survey->latestMs == kNoTime) continue;
        // A date is always in better order than the time of the same event.
        const auto field = std::ranges::find(shape.fields, shape.times[i], &sql::Field::name);
        const std::int64_t grainMs = field->type.kind == sql::TypeKind::kDate ? kDayMs : 0;
        const std::pair faults(survey->rejected, survey->delayMs + grainMs);
        if (faults < least) best = shape.times[i];
        least = std::min(least, faults);
    }
    return best;
}

Result<TableShape> shapeOfRequest(const ui::WantedTable& request)
{
    const bool reads = request.role != TableRole::kSink;
    TableShape shape;
    if (const CatalogFunctions* catalog = catalogOf(request.address)) {
        FS_TRY(shape.table, catalog->describe(request.address, request.item, request.role));
        if (reads && brokerTraitsOf(request.address) != nullptr)
            return shapeOfMessages(shape.table);
        return shape;
    }
    if (reads) return shapeOfFiles(pathOfRequest(request));
    shape.table.options.emplace_back("path", pathOfRequest(request));
    return shape;
}

}  // namespace

Result<ui::DeclaredTable> declareTable(const ui::WantedTable& request, const std::stop_token& stop)
{
    FS_TRY(const TableShape shape, shapeOfRequest(request));
    ui::DeclaredTable table{.name = freeTableName(request),
                            .timeColumn = chooseTimeColumn(shape, stop),
                            .isStream = shape.isStream,
                            .doubts = shape.doubts};
    if (!table.timeColumn.empty()) {
        const SurveyLimits limits =
            shape.isStream ? SurveyLimits{100'000, 10s, stop} : SurveyLimits{.stop = stop};
        const Result<ui::TimeSurvey> survey = surveyColumn(shape, table.timeColumn, limits);
        if (survey.ok()) {
            table.survey = *survey;
        } else {
            table.timeColumn.clear();
            table.doubts.push_back(survey.error().withoutPosition().message);
        }
    }
    table.statement =
        createStatement(table.name, tableWithTime(shape, table.timeColumn, table.survey.delayMs));
    return table;
}

}  // namespace foreshard
