#pragma once
// JoinRows is the stored rows of one key on one side of a join. They lie in the key's head entry
// and, once there are many, in numbered pages. See FORMAT.md.
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/state/entry_store.h"

namespace foreshard::sql {

// A view of one row in an entry's bytes.
class JoinRow {
public:
    static constexpr std::size_t kHeadBytes = 24;

    explicit JoinRow(const char* at) : at_(at) {}
    // Appends the head of a row, which finish() completes after the packed cells.
    static std::size_t begin(Bytes& out, std::int64_t timeMs, std::int64_t matches);
    static void finish(Bytes& out, std::size_t at)
    {
        storeNumber(out.data() + at, static_cast<std::uint32_t>(out.size() - at));
    }

    BytesView all() const { return {at_, loadNumber<std::uint32_t>(at_)}; }
    BytesView packed() const { return all().substr(kHeadBytes); }
    std::uint32_t copies() const { return loadNumber<std::uint32_t>(at_ + 4); }
    std::int64_t timeMs() const { return loadNumber<std::int64_t>(at_ + 8); }
    // Counted only on a side whose rows are also emitted without a partner.
    std::int64_t matches() const { return loadNumber<std::int64_t>(at_ + 16); }
    // REQUIRES, of both: the entry was opened.
    void setCopies(std::uint32_t count) const { storeNumber(const_cast<char*>(at_) + 4, count); }
    void setMatches(std::int64_t count) const { storeNumber(const_cast<char*>(at_) + 16, count); }

    template <class Visit>
    static void forEach(BytesView rows, Visit visit)
    {
        while (!rows.empty()) {
            const JoinRow row(rows.data());
            rows.remove_prefix(row.all().size());
            visit(row);
        }
    }

private:
    const char* at_;
};

class JoinRows {
public:
    // A head's tag is its side, and a page's is this much higher.
    static constexpr std::uint8_t kPageTag = 2;

    // `hashed`: a row's hash selects its page, so that the row can be found again. Otherwise the
    // head has the newest rows, and full pages stay unchanged. `headKey` must outlive the object.
    JoinRows(EntryStore& state, BytesView headKey, std::uint64_t hash, bool hashed)
        : state_(state),
          headKey_(headKey),
          hash_(hash),
          head_(state.find(headKey, hash)),
          hashed_(hashed)
    {
    }
    static Bytes headKeyOf(const KeyEntry& entry);

    // The entries that have rows, oldest first.
    void listEntries(std::vector<KeyEntry*>& out) const;
    // The opened entry to which the next row is appended. REQUIRES: not hashed.
    KeyEntry& newest();
    // The opened entry that has this row, or takes it. REQUIRES: hashed.
    KeyEntry& entryFor(BytesView packed);
    // Erases an opened entry if it has no rows left.
    void dropIfEmpty(KeyEntry& entry);

private:
    // The head's word. Pages from `end` on do not exist.
    struct Pages {
        std::uint32_t end = 0;
        std::uint32_t mark = 0;  // hashed: how many pages exist; otherwise the first one
    };

    Pages pages() const { return std::bit_cast<Pages>(EntryStore::word(*head_)); }
    void setPages(Pages pages) { EntryStore::setWord(*head_, std::bit_cast<std::int64_t>(pages)); }
    void openHead();
    KeyEntry* findPage(std::uint32_t number) const;
    KeyEntry& openPage(std::uint32_t number);
    KeyEntry& bucketOf(BytesView packed);
    void rehash();

    EntryStore& state_;
    BytesView headKey_;
    std::uint64_t hash_;
    KeyEntry* head_;
    bool hashed_;
};

}  // namespace foreshard::sql
