// The names in clients' queries, with a catalog of several schemas.
#include "engine/query/adhoc/batch_query.h"
#include "engine/server/pgwire/prepare_query.h"
#include "engine/server/pgwire/resolve_names.h"

#include <QTest>

using namespace foreshard;
using namespace foreshard::pg;

namespace {

constexpr Oid kShop = 20'000;

sql::Fields numberColumn(const char* name) { return {{name, {sql::TypeKind::kBigint}}}; }

Catalog twoSchemas()
{
    using enum RelationKind;
    return {{{kPublicSchema, "public"}, {kShop, "Shop"}},
            {{20'001, kPublicSchema, "t", kMaterializedView, numberColumn("a"), {}, "", {}, "one"},
             {20'002, kShop, "t", kMaterializedView, numberColumn("b"), {}, "", {}, "two"},
             {20'003, kShop, "v", kView, numberColumn("c"), {}, "SELECT b + 1 FROM t", {20'002}},
             {20'004, kPublicSchema, "w", kView, numberColumn("d"), {}, "TABLE shop.v", {20'003}},
             {20'005, kPublicSchema, "input", kTable, numberColumn("e")}}};
}

Tokens tokensOf(const std::string& text)
{
    std::vector<Tokens> statements;
    FS_CHECK(splitStatements(text, statements).ok());
    return statements.at(0);
}

// With #1 for the flat name of the relation 20,001.
std::string resolved(const std::string& query, const NameScope& scope,
                     const RelationNamer& namer = {})
{
    const Result<ResolvedQuery> result = resolveNames(tokensOf(query), scope, namer);
    if (!result.ok()) return result.error().message;
    std::string text;
    for (const Token& token : result->tokens)
        text.append(token.afterSpace ? " " : "").append(token.sql);
    const std::string prefix = "relation_2000";
    for (std::size_t at = 0; (at = text.find(prefix)) != std::string::npos;)
        text.replace(at, prefix.size(), "#");
    return text;
}

// The result's columns and the stored views that it reads, or the error.
std::string planned(const std::string& query)
{
    const Catalog catalog = twoSchemas();
    const std::vector<sql::Output> views = {{"one", numberColumn("a")}, {"two", numberColumn("x")}};
    const Settings settings = Settings::of({}).value();
    Result<PreparedQuery> prepared = prepareQuery(tokensOf(query), {catalog, views, settings});
    if (!prepared.ok()) return prepared.error().message;
    const auto compiled = sql::BatchQuery::compile(prepared->select, prepared->scope);
    if (!compiled.ok()) return compiled.error().message;
    std::vector<std::string> names;
    for (const sql::Field& column : compiled->columns())
        names.push_back(column.name);
    for (const sql::BatchQuery::Source& source : compiled->sources())
        names.push_back(prepared->origins.at(source.table.name).stored.name);
    return sql::planner::listText(names);
}

}  // namespace

class PgNamesTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void relations_getFlatNamesAndKeepTheirAliases()
    {
        const Catalog catalog = twoSchemas();
        const NameScope scope{catalog, {"public"}, "db"};
        for (const auto& [query, expected] : std::vector<std::pair<std::string, std::string>>{
                 {"SELECT t.a FROM t", "SELECT t.a FROM #1 as t"},
                 {R"(SELECT db.shop.t.* FROM db."Shop".t)", "SELECT t.* FROM #2 as t"},
                 {"SELECT 1 FROM (t x JOIN shop.t AS y ON true), ONLY w",
                  "SELECT 1 FROM ( #1 x JOIN #2 AS y ON true), #4 as w"},
                 {"SELECT shop.t.b, public.t.a FROM t, shop.t",
                  "SELECT #2.b, #1.a FROM #1 as #1, #2 as #2"},
                 {"SELECT (SELECT t.b + public.t.a FROM shop.t), t.a FROM t",
                  "SELECT (SELECT #2.b + #1.a FROM #2 as #2), #1.a FROM #1 as #1"},
                 {"WITH t AS (TABLE t) SELECT * FROM t, shop.v",
                  "WITH t AS (TABLE #1) SELECT * FROM t, #3 as v"},
                 {"WITH RECURSIVE t AS (TABLE t) TABLE t", "WITH RECURSIVE t AS (TABLE t) TABLE t"},
                 {"SELECT extract(day FROM a), a IS DISTINCT FROM w FROM t, unnest(w) ORDER BY a, "
                  "w",
                  "SELECT extract(day FROM a), a IS DISTINCT FROM w FROM #1 as t, unnest(w) "
                  "ORDER BY a, w"},
                 {"SELECT t.a FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(a), w))",
                  "SELECT #1.a FROM TABLE(TUMBLE(TABLE #1, DESCRIPTOR(a), w))"},
                 {"SELECT 1 FROM hop(t, a) JOIN w FOR SYSTEM_TIME AS OF proctime() ON true",
                  "SELECT 1 FROM hop( #1, a) JOIN #4 FOR SYSTEM_TIME AS OF proctime() as w ON "
                  "true"}})
            QCOMPARE(resolved(query, scope), expected);
    }

    void searchPath_decidesBetweenEqualNames()
    {
        const Catalog catalog = twoSchemas();
        const NameScope scope{catalog, searchPathOf(R"("$user", none, Public)", "Shop")};
        QCOMPARE(resolved("TABLE t UNION TABLE w", scope), "TABLE #2 UNION TABLE #4");
    }

    void namer_canQualifyAllNames()
    {
        const Catalog catalog = twoSchemas();
        const NameScope scope{catalog, {"Shop"}};
        const auto qualified = [&scope](const Relation& one) {
            return std::vector{scope.schemaOf(one).name, "new " + one.name};
        };
        QCOMPARE(resolved("SELECT t.b FROM t", scope, qualified),
                 R"(SELECT t.b FROM "Shop"."new t" as t)");
    }

    void unknownName_namesWhyRelationsMayBeMissing()
    {
        Catalog catalog = twoSchemas();
        catalog.whyIncomplete = "the job is failing";
        const NameScope scope{catalog};
        QVERIFY(resolved("TABLE absent", scope).contains("'absent': the job is failing"));
        QCOMPARE(resolved("TABLE t", scope), "TABLE #1");
    }

    void wrongNames_getAdvice()
    {
        QCOMPARE(planned("TABLE v"), R"(1:7: unknown table 'v': did you mean "Shop".v?)");
        QVERIFY(planned("TABLE shops.t").find("there is no such schema") != std::string::npos);
        QVERIFY(planned("TABLE other.public.t").find("is to the database foreshard")
                != std::string::npos);
        QVERIFY(planned("SELECT t.a FROM t, shop.t").find("'t' is ambiguous") != std::string::npos);
        QVERIFY(planned("TABLE input").find("the rows of input are not stored")
                != std::string::npos);
    }

    void plainViews_areExpandedInTheirOwnSchemas()
    {
        QCOMPARE(planned("SELECT * FROM w"), "d, two");
        QCOMPARE(planned("SELECT * FROM shop.t, t"), "b, a, two, one");
    }
};

QTEST_APPLESS_MAIN(PgNamesTest)
#include "tst_pg_names.moc"
