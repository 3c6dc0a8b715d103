#include "engine/common/base/split_mix.h"
#include "engine/query/pipeline/plan_codec.h"
#include "engine/query/sql/compile.h"

#include <QtTest>

#include <fstream>
#include <sstream>

using namespace foreshard;
using namespace foreshard::sql;

namespace {

std::string sourceFile(const std::string& path)
{
    std::ostringstream text;
    text << std::ifstream(FORESHARD_SOURCE_DIR "/" + path).rdbuf();
    return text.str();
}

std::string withTables(const std::string& sql)
{
    static const std::string kTables = sourceFile("resources/nexmark/tables.sql");
    return kTables + sql;
}

struct Example {
    std::string sql;
    std::vector<std::string> claims = {};
};

// See the head of plans.txt.
std::vector<Example> examplesOf(const std::string& name)
{
    std::vector<Example> examples;
    std::istringstream lines(sourceFile("tests/engine/query/sql/" + name));
    for (std::string line; std::getline(lines, line);) {
        if (line.starts_with("    "))
            examples.back().sql += "\n" + line;
        else if (line.starts_with("  "))
            examples.back().claims.push_back(line.substr(2));
        else if (!line.empty() && line[0] != '#')
            examples.push_back(
                {line.ends_with(".sql") ? sourceFile("resources/nexmark/" + line) : line});
    }
    return examples;
}

// The error, or the stages and their explanation.
std::string outcomeOf(const std::string& sql, TextPosition* errorAt = nullptr)
{
    const Result<Plan> plan = compileSql(sql);
    if (!plan.ok() && errorAt != nullptr) *errorAt = plan.error().position;
    if (!plan.ok()) return plan.error().message;
    const Result<Plan> stored = decodePlan(encodePlan(*plan));
    if (!stored.ok()) return stored.error().message;
    std::string text = "stages";
    for (const Stage& stage : plan->stages)
        text += " " + stage.name.substr(0, stage.name.find('-'));
    return text + ".\nreach " + std::to_string(plan->reachMs) + ".\n" + explainPlan(*stored);
}

// # stands for the number of the copy, and @ for the next one.
std::string repeated(const std::string& text, int count)
{
    std::string all;
    for (int i = 0; i < count; ++i)
        for (const char c : text)
            all += c == '#'   ? std::to_string(i)
                   : c == '@' ? std::to_string(i + 1)
                              : std::string(1, c);
    return all;
}

}  // namespace

class SqlCompilerTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void example_hasItsPlanOrError_data()
    {
        QTest::addColumn<std::size_t>("index");
        for (std::size_t i = 0; i < examples_.size(); ++i)
            QTest::addRow("%zu %s", i,
                          examples_[i].sql.substr(0, examples_[i].sql.find('\n')).c_str())
                << i;
    }

    void initTestCase()
    {
        for (const char* file : {"plans.txt", "errors.txt"}) {
            const std::vector<Example> more = examplesOf(file);
            QVERIFY(!more.empty());
            examples_.insert(examples_.end(), more.begin(), more.end());
        }
    }

    void example_hasItsPlanOrError()
    {
        QFETCH(std::size_t, index);
        std::string sql = withTables(examples_[index].sql);
        std::string start = "stages";
        TextPosition expected;
        if (const std::size_t mark = sql.find("^^"); mark != std::string::npos) {
            const QStringList lines = QString::fromStdString(sql.substr(0, mark)).split(u'\n');
            expected = {static_cast<std::size_t>(lines.size()),
                        static_cast<std::size_t>(lines.back().size() + 1)};
            start = "SQL:" + std::to_string(expected.line) + ":" + std::to_string(expected.column)
                    + ": ";
            sql.erase(mark, 2);
        }
        TextPosition at;
        const std::string outcome = outcomeOf(sql, &at);
        QVERIFY2(outcome.starts_with(start), (start + " <> " + outcome).c_str());
        QVERIFY(at.line == expected.line && at.column == expected.column);
        QVERIFY(!examples_[index].claims.empty());
        for (const std::string& claim : examples_[index].claims)
            QVERIFY2((outcome.find(claim.substr(2)) != std::string::npos) == (claim[0] == '+'),
                     std::string(claim).append("\n").append(outcome).c_str());
    }

    void oversizedJob_namesTheLimit()
    {
        const auto views = [](const std::string& query, int count) {
            return "CREATE VIEW v0 AS SELECT price p FROM bid;"
                   + repeated("CREATE VIEW v@ AS " + query + ";", count) + "SELECT * FROM v"
                   + std::to_string(count);
        };
        const std::vector<std::pair<std::string, std::string>> jobs = {
            {std::string(1U << 20U, ' '), "1048576 bytes"},
            {"SELECT 1" + repeated(",1", 5000), "10000 tokens"},
            {"SELECT " + std::string(64, 'n'), "63 bytes"},
            {"SELECT 1" + repeated("+1", 4990), "100 levels"},
            {"SELECT 1" + repeated(" ISNULL", 9990), "100 levels"},
            {"SELECT " + repeated("NOT ", 9990) + "x", "100 levels"},
            {"SELECT a" + repeated(".b", 16), "16 parts"},
            {"SELECT " + repeated("(", 40) + "price > 0" + repeated(") BETWEEN false AND true", 40)
                 + " FROM bid",
             "10000 terms"},
            {"SELECT *" + repeated(",*", 200) + " FROM bid", "1000 columns"},
            {"CREATE TABLE t (a INT" + repeated(", c# INT", 1000) + ")", "1000 columns"},
            {"SELECT 1 FROM bid" + repeated(", bid b#", 150), "1000 columns"},
            {repeated("CREATE TABLE t# (a INT);", 2000), "2000 tables"},
            {views("SELECT p + 1 p FROM v#", 300), "500 nested operations"},
            {views("SELECT p FROM v# UNION ALL SELECT p FROM v#", 40), "256 inputs"},
            {views("SELECT count(*) p FROM v# GROUP BY p", 513), "500 nested operations"},
            {repeated("CREATE MATERIALIZED VIEW v# AS SELECT url FROM bid;", 513), "512 stages"}};
        for (const auto& [sql, limit] : jobs) {
            const std::string outcome = outcomeOf(withTables(sql));
            QVERIFY2(outcome.find("more than " + limit) != std::string::npos,
                     (limit + outcome).c_str());
        }
        // Inlining these views would double the expression a hundred times.
        QVERIFY(outcomeOf(withTables(views("SELECT p + p p FROM v#", 100) + " WHERE p > 0"))
                    .starts_with("stages select."));
    }

    void damagedSql_givesAPlanOrAPosition()
    {
        const QRegularExpression boundary(QStringLiteral("(?=[ (),;])|(?<=[(,])"));
        SplitMix64 random(1);
        const auto anyWords = [&] {
            return QString::fromStdString(examples_[random.below(examples_.size())].sql)
                .remove(u'^')
                .split(boundary);
        };
        const auto anyPlace = [&](const QStringList& words) {
            return static_cast<qsizetype>(random.below(static_cast<std::uint64_t>(words.size())));
        };
        for (int i = std::max(1500, qEnvironmentVariableIntValue("FORESHARD_QUERY_SEEDS")); i > 0;
             --i) {
            QStringList words = anyWords();
            const QStringList other = random.chance(500) ? words : anyWords();
            QString& word = words[anyPlace(words)];
            if (random.chance(700)) word.clear();
            word += other.mid(anyPlace(other), i % 3).join(QString());
            const std::string sql = words.join(QString()).toStdString();
            TextPosition at;
            const bool planned = outcomeOf(withTables(sql), &at).starts_with("stages");
            QVERIFY2(planned || (at.line > 0 && at.column > 0), sql.c_str());
        }
    }

    void options_reachThePlanAsWritten()
    {
        const auto plan = compileSql(
            "CREATE TABLE t (a INT) WITH ('Properties.group.id' = 'it''s', table = Orders, "
            "a.b-c=-5, tab = E'\\t', empty = ''); SELECT a FROM t");
        QVERIFY(plan.ok());
        const Options expected{{"properties.group.id", "it's"},
                               {"table", "Orders"},
                               {"a.b-c", "-5"},
                               {"tab", "\t"},
                               {"empty", ""}};
        QVERIFY(plan->sources[0].options == expected);
    }

    void tableWithoutColumns_isInferredAndChecked()
    {
        CompileOptions options{"job.sql"};
        options.inferColumns = [](const Options&) { return Fields{{"Id", {TypeKind::kBigint}}}; };
        const std::string sql =
            "CREATE TABLE t WITH (path = 'p');\nCREATE TABLE o WITH (path = 'q');INSERT INTO o "
            "SELECT id FROM t";
        const auto plan = compileSql(sql, options);
        QVERIFY(plan.ok());
        QCOMPARE(plan->outputs[0].columns[0].name, "id");
        QCOMPARE(plan->sources[0].columns[0].name, "Id");

        options.checkTable = [](const Options&, TableUse use) {
            return use == TableUse::kSink ? Error{Errc::kInvalid, "no such sink"} : Status{};
        };
        QCOMPARE(compileSql(sql, options).error().message, "job.sql:2:14: table o: no such sink");
    }

    void completion_ofUnfinishedText_hasItsNames()
    {
        const auto words =
            completionWords(withTables("SELECT price AS Euros FROM bid WHERE url = 'h"));
        for (const char* word :
             {"SELECT", "split_part", "count", "tumble", "bid", "date_time", "Euros"})
            QVERIFY2(std::count(words.begin(), words.end(), word) == 1, word);
    }

private:
    std::vector<Example> examples_;
};

QTEST_GUILESS_MAIN(SqlCompilerTest)
#include "tst_sql_compiler.moc"
