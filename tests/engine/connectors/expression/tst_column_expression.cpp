// Column programs against SQLite. FORESHARD_SEEDS sets how many random expressions are compared.
#include "engine/common/base/check.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/expression/column_expression.h"
#include "tests/engine/connectors/expression/random_sql.h"

#include <QtTest>

#include <algorithm>
#include <numeric>

using namespace foreshard;

namespace {

using Row = std::vector<std::optional<Bytes>>;

// Each field has an allocation of exactly its size, so AddressSanitizer sees a read beyond it.
struct Block {
    explicit Block(std::size_t fields) : columns(fields) {}

    void add(const Row& row)
    {
        paths.push_back(RowPath::kFast);
        for (std::size_t i = 0; i < row.size(); ++i) {
            BytesView& view = columns[i].emplace_back();
            if (!row[i]) continue;
            const std::size_t size = row[i]->size();
            char* const to = bytes.emplace_back(std::make_unique<char[]>(size)).get();
            view = {to, row[i]->copy(to, size)};
        }
    }
    // Reading a field of this row crashes.
    void addSkipped(RowPath path)
    {
        paths.push_back(path);
        // NOLINTNEXTLINE(performance-no-int-to-ptr): reading a skipped row must crash the test
        const auto* unreadable = reinterpret_cast<const char*>(std::uintptr_t{16});
        for (TextColumn& column : columns)
            column.emplace_back(unreadable, 3);
    }
    std::vector<const TextColumn*> fields() const
    {
        std::vector<const TextColumn*> all;
        all.reserve(columns.size());
        for (const TextColumn& column : columns)
            all.push_back(&column);
        return all;
    }

    std::vector<TextColumn> columns;
    std::vector<RowPath> paths;
    std::vector<std::unique_ptr<char[]>> bytes;
};

Block randomBlock(const Expression& expression, RandomSql& random, std::size_t rows,
                  std::uint32_t oddPerMille)
{
    Block block(expression.fields().size());
    for (std::size_t i = 0; i < rows; ++i) {
        if (i % 11 == 3) block.addSkipped(i % 2 == 0 ? RowPath::kSlow : RowPath::kFiltered);
        Row row;
        for (const std::string& field : expression.fields())
            row.push_back(random.value(field, oddPerMille));
        block.add(row);
    }
    return block;
}

Expression compiled(const std::string& text)
{
    Result<Expression> expression = Expression::compile(text);
    FS_CHECK(expression.ok());
    return std::move(*expression);
}

FieldText fieldText(BytesView text) { return isNull(text) ? FieldText() : text; }
std::string shown(FieldText text) { return text ? '[' + printable(*text) + ']' : "NULL"; }

struct Comparison {
    std::string difference;      // the first one; empty: there is none
    std::uint64_t accepted = 0;  // rows for which SQLite has an answer
    std::uint64_t byProgram = 0;
};

Comparison compareWithSqlite(Expression& expression, const Block& block)
{
    ColumnExpression columns(expression);
    std::vector<RowPath> filtered = block.paths;
    std::vector<RowPath> computed = block.paths;
    TextColumn out;
    ByteArena arena;
    columns.compute(block.fields(), computed, out, arena);
    const auto fast = static_cast<std::uint64_t>(std::ranges::count(block.paths, RowPath::kFast));
    Comparison result{.difference = {}, .byProgram = fast - columns.fallbackRows()};
    columns.filter(block.fields(), filtered);

    std::vector<FieldText> row(block.columns.size());
    std::vector<std::size_t> places(row.size());
    std::iota(places.begin(), places.end(), std::size_t{0});
    for (std::size_t i = 0; i < block.paths.size() && result.difference.empty(); ++i) {
        if (const RowPath path = block.paths[i]; path != RowPath::kFast) {
            if (filtered[i] != path || computed[i] != path) result.difference = "a skipped row";
            continue;
        }
        for (const std::size_t place : places)
            row[place] = fieldText(block.columns[place][i]);
        if (expression.evaluate(row, places) != RejectReason::kNone) {
            if (filtered[i] == RowPath::kSlow && computed[i] == RowPath::kSlow) continue;
            result.difference = "not rejected";
        } else {
            ++result.accepted;
            const RowPath path = expression.holds() ? RowPath::kFast : RowPath::kFiltered;
            const FieldText text = expression.text();
            if (filtered[i] == path && computed[i] == RowPath::kFast && fieldText(out[i]) == text)
                continue;
            result.difference = (filtered[i] == path ? "" : "filtered wrongly, ")
                                + shown(fieldText(out[i])) + " instead of " + shown(text);
        }
        for (const std::size_t place : places)
            result.difference += ' ' + expression.fields()[place] + '=' + shown(row[place]);
    }
    return result;
}

Comparison compareOnRandomRows(const std::string& text, std::uint32_t oddPerMille)
{
    Expression expression = compiled(text);
    RandomSql random(1);
    return compareWithSqlite(expression, randomBlock(expression, random, 600, oddPerMille));
}

Comparison compareOnRows(const std::string& text, const std::vector<Row>& rows)
{
    Expression expression = compiled(text);
    Block block(expression.fields().size());
    for (const Row& row : rows)
        block.add(row);
    return compareWithSqlite(expression, block);
}

std::string repeated(BytesView part, int times)
{
    std::string text;
    for (int i = 0; i < times; ++i)
        text += part;
    return text;
}

constexpr const char* kCommonForms[] = {"i1",
                                        "r1",
                                        "i1 >= 5000",
                                        "r1 * i1",
                                        "r1 * 1.19 - r2",
                                        "i1 / 100 + i2 % 7",
                                        "-r1",
                                        "r1 < r2",
                                        "s1 = 'a' AND NOT (i1 < 3 OR r1 > 2.5)",
                                        "s1 IS NULL",
                                        "i1 IS NOT NULL",
                                        "i1 BETWEEN 2 AND 50",
                                        "s1 IN ('a', 'ab')",
                                        "i1 NOT IN (1, 2, 3)",
                                        "CASE WHEN r1 > 5 THEN 'high' ELSE 'low' END",
                                        "CASE s1 WHEN 'a' THEN 1 END",
                                        "s1 || '-' || i1",
                                        "s1 LIKE 'a%'",
                                        "s1 NOT LIKE '%b_'",
                                        "s1 GLOB 'a*'",
                                        "abs(r1)",
                                        "round(r1)",
                                        "round(r1 / 7, 2)",
                                        "floor(r1) + ceil(r2)",
                                        "coalesce(i1, i2, 0)",
                                        "ifnull(s1, 'none')",
                                        "iif(i1 > 0, s1, s2)",
                                        "nullif(i1, 'n/a') + 1",
                                        "min(i1, r1)",
                                        "max(i1, i2, 0)",
                                        "length(s1)",
                                        "lower(s1) || upper(s2)",
                                        "substr(s1, 2, 2)",
                                        "substr(s1, -2)",
                                        "trim(s1)",
                                        "instr(s1, 'b')",
                                        "replace(s1, 'a', 'xy')",
                                        "date(t1)",
                                        "datetime(t1, '+2 hours')",
                                        "strftime('%Y-%m', t1)",
                                        "unixepoch(t1)",
                                        "date(u1, 'unixepoch')",
                                        "date(t1, 'start of month')",
                                        "CAST(strftime('%H', t1) AS INTEGER) < 12"};

}  // namespace

class ColumnExpressionTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void randomExpressions_giveSqlitesResults()
    {
        const int wanted = qEnvironmentVariableIntValue("FORESHARD_SEEDS");
        const auto seeds = static_cast<std::uint64_t>(wanted > 0 ? wanted : 2000);
        std::uint64_t valid = 0;
        Comparison total;
        for (std::uint64_t seed = 0; seed < seeds; ++seed) {
            RandomSql random(seed);
            const std::string text = random.expression();
            Result<Expression> expression = Expression::compile(text);
            if (!expression.ok()) continue;
            ++valid;
            const Comparison one = compareWithSqlite(
                *expression, randomBlock(*expression, random, 80, seed % 2 == 0 ? 100 : 600));
            QVERIFY2(
                one.difference.empty(),
                ("seed " + std::to_string(seed) + ": " + text + ": " + one.difference).c_str());
            total.accepted += one.accepted;
            total.byProgram += one.byProgram;
        }
        qInfo() << valid << "expressions," << total.byProgram << "of" << total.accepted
                << "accepted rows answered by programs";
        QVERIFY(valid > seeds * 8 / 10);
        QVERIFY(total.byProgram > total.accepted * 8 / 10);
    }

    void commonForms_areAnsweredByTheProgram()
    {
        for (const char* const text : kCommonForms) {
            QVERIFY2(ColumnExpression(compiled(text)).compiled(), text);
            const Comparison usual = compareOnRandomRows(text, 0);
            QCOMPARE(usual.difference, "");
            QVERIFY2(usual.byProgram >= 570, text);
        }
    }

    void commonForms_onOddValues_giveSqlitesResults()
    {
        for (const char* const text : kCommonForms) {
            const Comparison odd = compareOnRandomRows(text, 900);
            QVERIFY2(odd.difference.empty(), (text + (": " + odd.difference)).c_str());
        }
    }

    void unsupportedForms_areEvaluatedBySqlite()
    {
        for (const char* const text :
             {"hex(s1)", "i1 & 3", "s1 = 'A' COLLATE NOCASE", "s1 LIKE 'a!%' ESCAPE '!'",
              "i1 IN ()", "(i1, i2) = (1, 2)", "i1 + 0x1e+5", "i1 > -9223372036854775808",
              "r1 < 1e999", "-0.0 * r1", "strftime('%W', t1)", "date(t1, '+1 month')", "pi() * r1",
              "CAST(s1 AS BLOB)"}) {
            QVERIFY2(!ColumnExpression(compiled(text)).compiled(), text);
            const Comparison result = compareOnRandomRows(text, 300);
            QCOMPARE(result.difference, "");
            QVERIFY2(result.accepted > 0, text);
        }
    }

    void expression_tooDeepOrTooLong_isNotCompiled()
    {
        QVERIFY(ColumnExpression(compiled(repeated("- ", 60) + "i1")).compiled());
        QVERIFY(!ColumnExpression(compiled(repeated("- ", 70) + "i1")).compiled());
        QVERIFY(ColumnExpression(compiled("i1" + repeated(" + 1", 500))).compiled());
        QVERIFY(!ColumnExpression(compiled("i1" + repeated(" + 1", 600))).compiled());
        QVERIFY(ColumnExpression(compiled("i1 IN (0" + repeated(", 1", 2000) + ")")).compiled());
        QVERIFY(!ColumnExpression(compiled("s1 = '" + repeated("ab", 600'000) + "'")).compiled());
        QVERIFY(
            !ColumnExpression(compiled("strftime('" + repeated("%s", 33) + "', t1)")).compiled());
    }

    void texts_beyondTheScratchSpace_fallBack()
    {
        const Row large = {Bytes(400'000, 'a')};
        for (const char* const text :
             {"s1 || 'x'", "upper(s1)", "replace(s1, 'b', '')", "s1 GLOB 'a*'"}) {
            const Comparison result = compareOnRows(text, {large, large, large});
            QCOMPARE(result.difference, "");
            QCOMPARE(result.byProgram, 2U);
        }
    }

    void rows_beyondSqlitesLimits_becomeSlow()
    {
        for (const Comparison& result :
             {compareOnRows("s1 = 'a'", {{Bytes((16 << 20) + 1, 'a')}, {"a"}}),
              compareOnRows("s1 LIKE s2", {{"a", Bytes(1001, 'a')},
                                           {std::nullopt, Bytes(1001, 'a')},
                                           {"a", Bytes(1000, 'a')}})}) {
            QCOMPARE(result.difference, "");
            QCOMPARE(result.accepted, 1U);
        }
    }

    void copy_outlivesItsOriginal()
    {
        auto original = std::make_unique<ColumnExpression>(compiled("s1 || '!'"));
        ColumnExpression copy(*original);
        original.reset();
        Block block(1);
        block.add({"a"});
        TextColumn out;
        ByteArena arena;
        copy.compute(block.fields(), block.paths, out, arena);
        QVERIFY(out == TextColumn{"a!"});
        QCOMPARE(copy.fallbackRows(), 0U);
    }
};

QTEST_GUILESS_MAIN(ColumnExpressionTest)
#include "tst_column_expression.moc"
