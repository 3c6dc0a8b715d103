// pg_catalog describes a catalog of several schemas, with tables, views and keys.
#include "engine/query/adhoc/batch_query.h"
#include "engine/query/pipeline/packed_row.h"
#include "engine/server/pgwire/prepare_query.h"
#include "engine/server/pgwire/values.h"

#include <QTest>

using namespace foreshard;
using namespace foreshard::pg;

namespace {

Catalog shopCatalog()
{
    using enum RelationKind;
    constexpr Oid kMart = 20'000;
    const sql::Fields columns = {{"id", {sql::TypeKind::kBigint}}, {"Day", {sql::TypeKind::kDate}}};
    return {{{kPublicSchema, "public"}, {kMart, "mart"}},
            {{20'001, kPublicSchema, "orders", kTable, columns, {1, 0}},
             {20'002, kMart, "recent", kView, columns, {}, "TABLE orders -- all", {20'001}},
             {20'003, kMart, "Top", kMaterializedView, columns, {0}, "TABLE recent", {20'002}}}};
}

Result<sql::RowPages> runOnCatalog(const std::string& text, sql::Fields& columns)
{
    const Catalog catalog = shopCatalog();
    const Settings settings = Settings::of({}).value();
    const NameScope names = nameScopeOf(catalog, settings);
    std::vector<Tokens> statements;
    FS_TRY_STATUS(splitStatements(text, statements));
    FS_TRY(const PreparedQuery prepared, prepareQuery(statements.at(0), {catalog, {}, settings}));
    FS_TRY(const auto query, sql::BatchQuery::compile(prepared.select, prepared.scope));
    std::vector<sql::RowPages> tables;
    for (const sql::BatchQuery::Source& source : query.sources()) {
        const CatalogTable* const table = catalogTableNamed(source.table.name);
        tables.push_back(table == nullptr
                             ? sql::RowPages()
                             : catalogRows(*table, source.table.columns, {names, settings}));
    }
    columns = query.columns();
    return query.run(std::move(tables), [](std::size_t) { return Status{}; });
}

// Each row ends with a semicolon.
std::string answer(const std::string& query)
{
    sql::Fields columns;
    const Result<sql::RowPages> pages = runOnCatalog(query, columns);
    if (!pages.ok()) return pages.error().message;
    Bytes text;
    for (BytesView page : *pages) {
        for (sql::CountedRow row; sql::takeCountedRow(page, row); text.back() = ';') {
            sql::RowBatch cells(columns);
            sql::unpackRow(row.packed, cells.columns);
            for (const sql::Column& column : cells.columns) {
                if (!column.isNullAt(0)) appendTextValue(text, column, {});
                text += '|';
            }
        }
    }
    return text;
}

}  // namespace

class PgCatalogRowsTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void relations_areListedByTheirKind()
    {
        QCOMPARE(answer(R"(SELECT tablename, 'table' FROM pg_tables WHERE schemaname ILIKE 'PUBLIC'
            UNION ALL SELECT viewname, 'view' FROM pg_views WHERE schemaname ILIKE 'mart'
            UNION ALL SELECT matviewname, 'kept' FROM pg_matviews WHERE schemaname ILIKE 'mart'
            UNION ALL SELECT DISTINCT proname, 'function' FROM pg_proc
                JOIN pg_namespace AS ns ON pronamespace = ns.oid ORDER BY 1)"),
                 "Top|kept;orders|table;recent|view;");
        QCOMPARE(answer(R"(SELECT oid::regclass, relkind, pg_table_is_visible(oid),
            pg_is_other_temp_schema(relnamespace) FROM pg_class WHERE oid > 16383
            ORDER BY relname)"),
                 R"(mart."Top"|m|f|f;orders|r|t|f;orders_pkey|i|t|f;mart.recent|v|f|f;)");
    }

    // The form in which dbt asks.
    void views_dependOnWhatTheyRead()
    {
        QCOMPARE(answer(R"(SELECT DISTINCT v.relname, n.nspname, t.relname FROM pg_class v
            JOIN pg_depend own ON own.refobjid = v.oid AND own.classid = 'pg_rewrite'::regclass
                AND own.refclassid = 'pg_class'::regclass AND own.deptype = 'i'
            JOIN pg_depend d ON d.objid = own.objid AND d.classid = 'pg_rewrite'::regclass
                AND d.refclassid = 'pg_class'::regclass AND d.refobjid != own.refobjid
            JOIN pg_class t ON t.oid = d.refobjid
            JOIN pg_namespace n ON n.oid = t.relnamespace AND n.nspname NOT LIKE 'pg\_%'
            ORDER BY 1)"),
                 "Top|mart|recent;recent|public|orders;");
        QCOMPARE(answer("SELECT view_name, table_name FROM information_schema.view_table_usage "
                        "ORDER BY 1"),
                 "Top|recent;recent|orders;");
    }

    void definitions_areValidInTheClientsSearchPath()
    {
        QCOMPARE(answer("SELECT definition FROM pg_views"), " TABLE orders -- all\n;;");
        QCOMPARE(answer("SELECT definition FROM pg_matviews"), " TABLE mart.recent;;");
    }

    void onlyTheKeyOfATable_isAConstraintWithAnIndex()
    {
        QCOMPARE(answer(R"(SELECT conname, pg_get_constraintdef(oid), indkey, indkey[0],
            pg_get_indexdef(indexrelid), pg_get_indexdef(indexrelid, 2, true)
            FROM pg_constraint JOIN pg_index ON conindid = indexrelid)"),
                 R"(orders_pkey|PRIMARY KEY ("Day", id)|2 1|2|CREATE UNIQUE INDEX orders_pkey )"
                 R"(ON public.orders USING btree ("Day", id)|id;)");
        QCOMPARE(answer(R"(SELECT i.relname, m.amname, ix.indisunique,
            array_to_string(array_agg(a.attname ORDER BY attnum), ',') FROM pg_index ix
            JOIN pg_class i ON i.oid = ix.indexrelid JOIN pg_am m ON m.oid = i.relam
            JOIN pg_attribute a ON a.attrelid = ix.indrelid AND a.attnum = ANY(ix.indkey)
            GROUP BY 1, 2, 3)"),
                 "orders_pkey|btree|t|id,Day;");
        QCOMPARE(answer(R"(SELECT column_name, k.ordinal_position, is_nullable
            FROM information_schema.key_column_usage k
            JOIN information_schema.columns USING (table_name, column_name) ORDER BY 2)"),
                 "Day|1|NO;id|2|NO;");
        QCOMPARE(
            answer(R"(SELECT n, (k).x FROM (SELECT information_schema._pg_expandarray(conkey) k,
            (information_schema._pg_expandarray(conkey)).n AS n FROM pg_constraint) c
            WHERE (k).x = 1)"),
            "2|1;");
    }

    void everyTableAndView_canBeRead()
    {
        const NameScope scope = nameScopeOf(catalog_, Settings::of({}).value());
        for (const Relation& one : scope.system->relations) {
            sql::Fields columns;
            const auto rows =
                runOnCatalog("TABLE " + scope.schemaOf(one).name + '.' + one.name, columns);
            if (!rows.ok()) QFAIL((one.name + ": " + rows.error().message).c_str());
        }
    }

private:
    Catalog catalog_ = shopCatalog();
};

QTEST_APPLESS_MAIN(PgCatalogRowsTest)
#include "tst_pg_catalog_rows.moc"
