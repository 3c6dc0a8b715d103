// The cache of a database lookup, on a scripted database and clock.
#include "engine/query/lookup/table_kinds.h"

#include <QTest>

using namespace foreshard;
using namespace foreshard::sql;

namespace {

using Queries = std::vector<std::string>;

// Has rows only for key 1, which the tests ask for first.
struct ScriptedRows final : DatabaseRows {
    Queries queries;
    std::size_t copies = 1;
    bool down = false;

    Status select(const std::string& keys, const TakeRow& take) override
    {
        if (down) return Error{Errc::kUnavailable, "down"};
        queries.push_back(keys);
        for (std::size_t i = 0; i < copies && keys.starts_with("[[1]"); ++i)
            take(0, std::array<BytesView, 2>{"1", "one"});
        return {};
    }
};

struct Cache {
    Instant now;
    ScriptedRows* database = nullptr;
    std::unique_ptr<LookupTable> table;

    explicit Cache(LookupCacheLimits limits = {})
    {
        auto rows = std::make_unique<ScriptedRows>();
        database = rows.get();
        const LookupStep step{
            "t", {}, {{"id", {TypeKind::kBigint}}, {"name", {TypeKind::kText}}}, {0}, {}};
        table = cachedTable(std::move(rows), step, limits, [this] { return now; });
    }

    // -1 if the lookup fails.
    int matches(const std::vector<std::int64_t>& ids) const
    {
        RowBatch keys;
        keys.columns.push_back({{TypeKind::kBigint}, ids});
        keys.origins.resize(ids.size());
        ValueContext context;
        const auto found = table->find(keys, context);
        return found ? static_cast<int>(found->rows.size()) : -1;
    }
};

}  // namespace

class LookupCacheTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void key_withOrWithoutRows_isAskedOnce()
    {
        const Cache cache;
        QCOMPARE(cache.matches({1, 2, 1, kNullCell}), 2);
        QCOMPARE(cache.matches({2, 3, 1}), 1);
        QCOMPARE(cache.database->queries, (Queries{"[[1], [2]]", "[[3]]"}));
    }

    void key_afterItsTimeToLive_isAskedAgain()
    {
        Cache cache;
        QCOMPARE(cache.matches({1}), 1);
        cache.database->copies = 2;
        cache.now = Instant{} + 9s;
        QCOMPARE(cache.matches({1}), 1);
        cache.now = Instant{} + 10s;
        QCOMPARE(cache.matches({1}), 2);
    }

    void cache_overALimit_isDropped()
    {
        for (const auto limits :
             {LookupCacheLimits{.rows = 1}, LookupCacheLimits{.textBytes = 2}}) {
            const Cache cache(limits);
            QCOMPARE(cache.matches({1, 2}), 1);
            QCOMPARE(cache.matches({1}), 1);
            QCOMPARE(cache.database->queries, (Queries{"[[1], [2]]", "[[1]]"}));
        }
    }

    void failedQuery_isNotRememberedAsAMiss()
    {
        const Cache cache;
        cache.database->down = true;
        QCOMPARE(cache.matches({1}), -1);
        cache.database->down = false;
        QCOMPARE(cache.matches({1}), 1);
    }

    void answer_withTooManyRows_isRefusedNotCut()
    {
        const Cache cache;
        cache.database->copies = DatabaseRows::kRowsMax + 1;
        QCOMPARE(cache.matches({1}), -1);
    }
};

QTEST_APPLESS_MAIN(LookupCacheTest)
#include "tst_lookup_cache.moc"
