// Compares random jobs with SQLite. FORESHARD_QUERY_SEEDS=N runs N seeds, and
// FORESHARD_QUERY_SEED=S begins at seed S.
#include "engine/common/base/split_mix.h"
#include "engine/common/sqlite/sqlite.h"
#include "engine/dataflow/shuffle/partition_plan.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/pipeline/stage/local_run.h"
#include "engine/query/sql/compile.h"
#include "tests/support/thorough.h"

#include <QtTest>

#include <fstream>
#include <iostream>
#include <set>

using namespace foreshard;
using namespace foreshard::sql;

namespace {

using Texts = std::vector<std::string>;
using Rules = std::map<std::string, Texts>;
using Bag = std::map<std::string, int>;

Rules readRules()
{
    Rules rules;
    std::ifstream file(FORESHARD_SOURCE_DIR "/tests/engine/query/sql/query_grammar.txt");
    for (std::string line, name; std::getline(file, line);) {
        if (line.empty() || line[0] == '#') continue;
        if (line[0] != ' ') rules[name = line.substr(0, line.find(' '))].emplace_back();
        rules[name].back() += line.substr(line.find(' ') + 1);
    }
    return rules;
}

// Makes the choices of one view.
struct Expander {
    const Rules& rules;
    SplitMix64& random;
    std::map<std::string, std::string> fixed = {};

    std::string oneOf(const Texts& texts) { return expand(texts[random.below(texts.size())]); }

    std::string expand(const std::string& text)
    {
        const std::size_t at = text.find_first_of("$&[");
        if (at == std::string::npos) return text;
        std::size_t end = at + 1;
        std::string chosen;
        if (text[at] == '[') {
            Texts choices(1);
            for (int depth = 0; depth > 0 || text.at(end) != ']'; ++end) {
                depth += text[end] == '[' ? 1 : text[end] == ']' ? -1 : 0;
                if (depth == 0 && text[end] == '|')
                    choices.emplace_back();
                else
                    choices.back() += text[end];
            }
            ++end;
            chosen = oneOf(choices);
        } else {
            std::string name;
            while (text[end] >= 'a' && text[end] <= 'z')
                name += text[end++];
            chosen = text[at] == '&' && fixed.contains(name) ? fixed[name] : oneOf(rules.at(name));
            if (text[at] == '&') fixed[name] = chosen;
        }
        return text.substr(0, at) + chosen + expand(text.substr(end));
    }
};

std::string inDialect(const std::string& text, bool ours)
{
    static const QRegularExpression kEither(QStringLiteral("[{]([^{}#]*)#([^{}#]*)[}]"));
    static const QRegularExpression kSpan(QStringLiteral("@([0-9]+)"));
    QString query = QString::fromStdString(text);
    while (query.contains(kEither))
        query.replace(kEither, QString::fromLatin1(ours ? "\\1" : "\\2"));
    return query.replace(kSpan, QString::fromLatin1(ours ? "INTERVAL '\\1' MILLISECOND" : "\\1"))
        .toStdString();
}

// a and b only grow, c is a changelog, and u has upserts by k.
constexpr std::string_view kTableNames = "abcu";
constexpr std::string_view kColumnNames = "kvst";
constexpr std::array<std::string_view, 5> kWords = {"", "a", "ab", "b",
                                                    "a text longer than sixteen bytes"};
constexpr const char* kTables =
    "SET dialect = 'flink';\n"
    "CREATE TABLE a (k BIGINT, v BIGINT, s TEXT, t TIMESTAMP, WATERMARK FOR t AS t);\n"
    "CREATE TABLE l (id BIGINT, w BIGINT) WITH (connector = 'sqlite', path = 'l.db');\n"
    "CREATE TABLE b (k BIGINT, v BIGINT, s TEXT, t TIMESTAMP(3), WATERMARK FOR t AS t - @6);\n"
    "CREATE TABLE c (k BIGINT, v BIGINT, s TEXT, t TIMESTAMP) WITH (envelope = 'debezium', "
    "state = 'none');\n"
    "CREATE TABLE u (k BIGINT PRIMARY KEY, v BIGINT, s TEXT, t TIMESTAMP) WITH (envelope = "
    "'upsert');\n";

using Cells = std::array<std::int64_t, 4>;  // s is an index into kWords

struct Change {
    char table = 'a';
    Cells cells = {};
    bool retracts = false;
};

bool isInMicros(const Column& column) { return column.type == preciseType(TypeKind::kTimestamp); }

// The table l: the id n has n rows, whose w are 0 to n - 1, for n up to 2.
class SmallLookup final : public LookupTable {
public:
    explicit SmallLookup(Fields columns) : columns_(std::move(columns)) {}

    Result<Matches> find(const RowBatch& keys, ValueContext& /*context*/) override
    {
        Matches matches{{}, RowBatch(columns_).columns};
        for (std::uint32_t row = 0; row < keys.size(); ++row) {
            const std::int64_t id = keys.columns.front().cells[row];
            for (std::int64_t w = 0; w < id && id <= 2; ++w) {
                matches.rows.push_back(row);
                for (std::size_t i = 0; i < columns_.size(); ++i)
                    matches.columns[i].cells.push_back(columns_[i].name == "id" ? id : w);
            }
        }
        return matches;
    }

private:
    Fields columns_;
};

std::shared_ptr<LookupTable> openSmallLookup(const LookupStep& step)
{
    return std::make_shared<SmallLookup>(step.columns);
}

std::string rowText(const RowBatch& rows, std::size_t row, const ColumnList& columns)
{
    std::string text;
    for (const std::size_t i : columns) {
        const Column& column = rows.columns[i];
        text += column.isNullAt(row) ? "NULL"
                : column.type.isText()
                    ? std::string(column.texts[row])
                    : std::to_string(isInMicros(column) ? column.millisAt(row) : column.cells[row]);
        text += '|';
    }
    return text;
}

// The plan's promises about retractions and the primary key hold after every change.
Status checkChanges(const Output& output, const RowBatch& changes)
{
    Bag rows;
    Bag keys;
    const ColumnList columns = allColumns(output.columns.size());
    for (std::size_t row = 0; row < changes.size(); ++row) {
        const int change = changes.retracts[row] != 0 ? -1 : 1;
        const std::string text = rowText(changes, row, columns);
        if ((rows[text] += change) < 0 || (change < 0 && !output.retracts))
            return Error{Errc::kInvalid, output.name + " must not retract " + text};
        if (!output.primaryKey.empty()
            && (keys[rowText(changes, row, output.primaryKey)] += change) > 1)
            return Error{Errc::kInvalid, output.name + " repeats the key of " + text};
    }
    return {};
}

class Trial {
public:
    Trial(const Rules& rules, std::uint64_t seed) : rules_(rules), random_(seed) {}

    const std::string& sql() const { return sql_; }
    bool isShared() const { return isShared_; }
    bool hasStar() const { return hasStar_; }
    bool isReordered() const { return isReordered_; }

    // Returns the number of rows that were compared.
    Result<std::size_t> run(std::set<std::size_t>& operators)
    {
        const auto explain = [](int, const std::string& why) {
            return Error{Errc::kIo, "SQLite: " + why};
        };
        FS_TRY(database_, Sqlite::open(":memory:", {.explain = explain}));
        drawChanges();
        FS_TRY_STATUS(loadTables());
        for (const std::size_t count = 1 + random_.below(5); views_.size() < count;)
            FS_TRY_STATUS(tryView());
        FS_TRY_STATUS(addOutput("first", views_.back()));
        if (random_.chance(300)) FS_TRY_STATUS(addOutput("second", anyRelation()));
        // The planner's estimates may be arbitrarily wrong.
        CompileOptions options;
        if (random_.chance(600))
            options.measureTable = [this](const SourceTable& table) {
                return table.name == "a" && random_.chance(700) ? 1U << 28U
                                                                : 10U << random_.below(20);
            };
        FS_TRY(const Plan compiled, compileSql(sql_, options));
        for (const Stage& stage : compiled.stages) {
            isShared_ = isShared_ || stage.reason.starts_with("computes ");
            isReordered_ = isReordered_ || stage.reason.starts_with("ordered ");
            const StarJoinOperator* const star = starJoinOf(stage);
            hasStar_ = hasStar_ || (star != nullptr && star->tables.size() > 1);
        }
        FS_TRY(const std::size_t rows, check(compiled, operators));
        if (!random_.chance(400)) return rows;
        partitions_ = 2 + random_.below(2);
        std::vector<TablePartitioning> tables;
        for (const SourceTable& table : compiled.sources) {
            tables.emplace_back();
            const auto k = std::ranges::find(table.columns, "k", &Field::name);
            if (k == table.columns.end() || random_.chance(500)) continue;
            tables.back().columns = {static_cast<std::size_t>(k - table.columns.begin())};
            partitionedByK_.insert(table.name[0]);
        }
        Plan whole = compiled;
        whole.outputs.front().isGathered = random_.chance(250);
        const Result<Plan> partitioned = partitionPlan(whole, tables);
        if (partitioned.ok() && encodePlan(withoutShuffles(*partitioned)) != encodePlan(whole))
            return Error{Errc::kInvalid, "removing the shuffles gives another plan"};
        if (!partitioned.ok()) return partitioned.error();
        return check(*partitioned, operators);
    }

private:
    Result<std::size_t> check(const Plan& compiled, std::set<std::size_t>& operators)
    {
        FS_TRY(const Plan plan, decodePlan(encodePlan(compiled)));
        sql_ += explainPlan(plan);
        for (const Stage& stage : plan.stages)
            operators.insert(stage.operation.index());
        FS_TRY(const auto job,
               LocalRun::start(plan, openSmallLookup,
                               {random_.chance(150), random_.chance(200) ? 3 : UINT32_MAX,
                                random_.chance(150) ? 4000 : SIZE_MAX, partitions_}));
        FS_TRY_STATUS(feed(plan, *job));
        if (job->late() + job->unmatched() + job->errors().count > 0)
            return Error{Errc::kInvalid, std::to_string(job->late()) + " late, "
                                             + std::to_string(job->unmatched()) + " unmatched "
                                             + job->errors().first};
        for (std::size_t i = 0; i < plan.outputs.size(); ++i) {
            FS_TRY_STATUS(checkChanges(plan.outputs[i], job->changes(i)));
            FS_TRY_STATUS(compare(plan.outputs[i], job->rows(i)));
        }
        return job->rows(0).size();
    }

    std::int64_t below(std::uint64_t bound)
    {
        return static_cast<std::int64_t>(random_.below(bound));
    }
    std::int64_t orNull(std::int64_t cell) { return random_.chance(120) ? kNullCell : cell; }

    void drawChanges()
    {
        const bool hot = random_.chance(120);
        const std::uint64_t values = hot && random_.chance(600) ? 300 : 9;
        const std::uint64_t stepMs = 2 + random_.below(4);
        std::int64_t nowMs = 1000;
        for (std::int64_t left = hot ? 1600 : 10 + below(150); left > 0; --left) {
            const char table = kTableNames[random_.below(4)];
            if (random_.chance(hot ? 100 : 700)) nowMs += below(stepMs);
            Cells cells{hot && random_.chance(850) ? 1 : orNull(below(5)),
                        orNull(below(values) - 2), orNull(below(kWords.size())),
                        nowMs - (table == 'a' ? 0 : below(7))};
            std::vector<Cells>& rows = tables_[table];
            const bool deletes = table >= 'c' && !rows.empty()
                                 && random_.chance(hot && left > 400 ? 100
                                                   : hot             ? 800
                                                                     : 300);
            if (table == 'u') {
                cells[0] = below(values);
                std::erase_if(rows, [&](const Cells& row) { return row[0] == cells[0]; });
                if (deletes) cells = {cells[0], kNullCell, kNullCell, kNullCell};
            } else if (!rows.empty() && table == 'c' && (deletes || random_.chance(100))) {
                const auto row = rows.begin() + below(rows.size());
                cells = *row;
                if (deletes) rows.erase(row);
            }
            if (!deletes) rows.push_back(cells);
            changes_.push_back({table, cells, deletes});
        }
    }

    Status loadTables()
    {
        for (const char table : kTableNames) {
            FS_TRY_STATUS(
                database_->execute(std::string("CREATE TABLE ") + table + " (k, v, s, t)"));
            FS_TRY(auto insert, database_->prepare(std::string("INSERT INTO ") + table
                                                   + " VALUES (?, ?, ?, ?)"));
            for (const Cells& row : tables_[table]) {
                for (std::size_t i = 0; i < row.size(); ++i)
                    row[i] == kNullCell ? insert.bindNull()
                    : i == 2            ? insert.bind(kWords[static_cast<std::size_t>(row[i])])
                                        : insert.bind(row[i]);
                FS_TRY_STATUS(insert.run());
            }
        }
        return database_->execute(
            "CREATE TABLE l (id, w); INSERT INTO l VALUES (1, 0), (2, 0), (2, 1)");
    }

    std::string anyRelation()
    {
        if (!views_.empty() && random_.chance(500)) return views_[random_.below(views_.size())];
        return {kTableNames[random_.below(timed_ ? 2 : 4)]};
    }

    // Skips a view with too many rows or stages, and sessions on a column without a watermark.
    Status tryView()
    {
        const std::string name = "v" + std::to_string(views_.size());
        Expander expander{rules_, random_};
        expander.fixed = {{"x", views_.empty() ? anyRelation() : views_.back()},
                          {"y", anyRelation()}};
        if (random_.chance(200)) std::swap(expander.fixed["x"], expander.fixed["y"]);
        const std::string query =
            expander.expand(timed_ ? "[$timed|$timed|$timed|$plain]" : "$view");
        const std::string job =
            sql_ + "CREATE VIEW " + name + " AS " + inDialect(query, true) + ";\n";
        const Result<Plan> plan = compileSql(job + "SELECT * FROM " + name);
        if (!plan.ok() && query.find("session(") != std::string::npos
            && plan.error().message.find("without a watermark") != std::string::npos)
            return {};
        constexpr std::size_t kViewStagesMax = 14;  // keeps a trial quick
        if (plan.ok() && plan->stages.size() > kViewStagesMax) return {};
        FS_TRY_STATUS(database_
                          ->execute("CREATE TABLE " + name + " AS SELECT k, v, s, t FROM ("
                                    + inDialect(query, false) + ") LIMIT 1500")
                          .during(query));
        FS_TRY(const std::int64_t rows, database_->number("SELECT count(*) FROM " + name));
        if (rows == 1500 || (rows == 0 && random_.chance(700)))
            return database_->execute("DROP TABLE " + name);
        sql_ = job;
        views_.push_back(name);
        return {};
    }

    Status addOutput(const std::string& name, const std::string& from)
    {
        const bool keyed = random_.chance(100);
        const std::string query = Expander{rules_, random_}.expand(
            (keyed ? "k, s FROM " : "$columns FROM ") + from + " x $where");
        sql_ += keyed ? "CREATE TABLE " + name + " (PRIMARY KEY (k, s)); INSERT INTO " + name
                      : "CREATE MATERIALIZED VIEW " + name + " AS";
        sql_ += " SELECT " + query + ";\n";
        return database_->execute("CREATE VIEW " + name + " AS SELECT " + (keyed ? "DISTINCT " : "")
                                  + query);
    }

    void append(const SourceTable& table, std::size_t origin, RowBatch& rows) const
    {
        const Change& change = changes_[origin];
        if (change.table != table.name[0]) return;
        for (std::size_t i = 0; i < table.columns.size(); ++i) {
            const std::int64_t cell = change.cells.at(kColumnNames.find(table.columns[i].name));
            if (cell == kNullCell)
                rows.columns[i].appendNull();
            else if (table.columns[i].type.isText())
                rows.columns[i].texts.push_back(cell == 0 ? kZeroLengthText
                                                          : kWords[static_cast<std::size_t>(cell)]);
            else
                rows.columns[i].cells.push_back(isInMicros(rows.columns[i]) ? cell * 1000 : cell);
        }
        rows.endRow(change.retracts, origin, 0);
    }

    // Ends the block before the first row that belongs in another partition.
    std::size_t partitionOfBlock(std::size_t begin, std::size_t& end)
    {
        std::optional<std::size_t> chosen;
        for (std::size_t i = begin; i < end; ++i) {
            if (!partitionedByK_.contains(changes_[i].table)) continue;
            const auto owner = static_cast<std::size_t>(changes_[i].cells[0]) % partitions_;
            if (!chosen) chosen = owner;
            if (chosen != owner) end = i;
        }
        return chosen.value_or(random_.below(partitions_));
    }

    Status feed(const Plan& plan, LocalRun& job)
    {
        const std::size_t blockMax =
            1 + (changes_.size() >> random_.below(changes_.size() > 1000 ? 6 : 9));
        for (std::size_t begin = 0, end = 0; begin < changes_.size(); begin = end) {
            end = std::min(changes_.size(), begin + 1 + random_.below(blockMax));
            if (partitions_ > 1) job.choosePartition(partitionOfBlock(begin, end));
            std::vector<RowBatch> block;
            for (const SourceTable& table : plan.sources) {
                block.emplace_back(table.columns);
                for (std::size_t origin = begin; origin < end; ++origin)
                    append(table, origin, block.back());
            }
            FS_TRY_STATUS(job.feed(std::move(block), 0));
        }
        return job.finish();
    }

    Status compare(const Output& output, const RowBatch& rows)
    {
        Bag surplus;
        for (std::size_t row = 0; row < rows.size(); ++row)
            ++surplus[rowText(rows, row, allColumns(output.columns.size()))];
        FS_TRY(auto expected, database_->prepare("SELECT * FROM " + output.name));
        FS_TRY_STATUS(expected.eachRow([&] {
            std::string text;
            for (int i = 0; i < std::ssize(output.columns); ++i)
                text += (expected.isNull(i) ? "NULL" : expected.text(i)) + "|";
            --surplus[text];
        }));
        std::string differences;
        for (const auto& [row, count] : surplus)
            if (count != 0 && differences.size() < 300)
                differences += "\n" + std::to_string(count) + " of " + row;
        if (differences.empty()) return {};
        return Error{Errc::kInvalid, output.name + " differs from SQLite by" + differences};
    }

    const Rules& rules_;
    SplitMix64 random_;
    bool timed_ = random_.chance(300);  // prefers operations that pass watermarks on
    std::unique_ptr<Sqlite> database_;
    std::vector<Change> changes_;
    std::map<char, std::vector<Cells>> tables_;  // after all changes
    std::size_t partitions_ = 1;
    bool isShared_ = false;
    bool isReordered_ = false;
    bool hasStar_ = false;  // of several tables
    std::set<char> partitionedByK_;
    Texts views_;
    std::string sql_ = inDialect(kTables, true);
};

}  // namespace

class RandomQueriesTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void finalRows_equalThoseOfSqlite()
    {
        constexpr int kSeeds = 300;
        const Rules rules = readRules();
        const int first = qEnvironmentVariableIntValue("FORESHARD_QUERY_SEED");
        const int wanted = qEnvironmentVariableIntValue("FORESHARD_QUERY_SEEDS");
        const int seeds = wanted > 0 ? wanted : test::repeats(kSeeds, 1000);
        std::set<std::size_t> operators;
        int failed = 0;
        int withRows = 0;
        int shared = 0;
        int reordered = 0;
        int stars = 0;
        for (int seed = first; seed < first + seeds && failed < 20; ++seed) {
            Trial trial(rules, static_cast<std::uint64_t>(seed));
            const Result<std::size_t> rows = trial.run(operators);
            withRows += rows.ok() && *rows > 0 ? 1 : 0;
            shared += trial.isShared() ? 1 : 0;
            reordered += trial.isReordered() ? 1 : 0;
            stars += trial.hasStar() ? 1 : 0;
            if (rows.ok()) continue;
            ++failed;
            std::cerr << "seed " << seed << ": " << rows.error().message << "\n" << trial.sql();
        }
        QCOMPARE(failed, 0);
        if (seeds < kSeeds) return;
        QVERIFY(withRows > seeds * 3 / 4);
        QVERIFY2(shared > seeds / 20, qPrintable(QString::number(shared)));
        QVERIFY2(reordered > seeds / 100, qPrintable(QString::number(reordered)));
        QVERIFY2(stars > seeds / 100, qPrintable(QString::number(stars)));
        QCOMPARE(operators.size(), std::variant_size_v<Operator>);
    }
};

QTEST_GUILESS_MAIN(RandomQueriesTest)
#include "engine/query/pipeline/star_join.h"
#include "tst_random_queries.moc"
