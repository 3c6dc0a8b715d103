#pragma once
// JoinRows is the stored rows of one key on one side of a join. They lie in the key's head entry
// and, once there are many, in numbered pages. See FORMAT.md.
#include "engine/query/pipeline/packed_row.h"
#include "engine/query/state/entry_store.h"

namespace foreshard::sql {

// Where a stored row has the fields that follow its size. 0: it has no such field.
struct JoinLayout {
    static constexpr JoinLayout of(bool hasCopies, bool hasTime, bool hasMatches)
    {
        JoinLayout layout;
        const auto add = [&layout](bool has, std::size_t bytes) {
            return has ? std::exchange(layout.headBytes, layout.headBytes + bytes) : 0;
        };
        layout.copiesAt = add(hasCopies, sizeof(std::uint32_t));
        layout.timeAt = add(hasTime, sizeof(std::int64_t));
        layout.matchesAt = add(hasMatches, sizeof(std::int64_t));
        return layout;
    }

    std::size_t headBytes = sizeof(std::uint32_t);
    std::size_t copiesAt = 0;
    std::size_t timeAt = 0;
    std::size_t matchesAt = 0;
    bool hashed = false;      // a row's hash selects its page, so that the row can be found again
    bool growsPages = false;  // the first pages are small, because checkpoints repeat the head
};

// A view of one row in an entry's bytes.
class JoinRow {
public:
    JoinRow(const char* at, const JoinLayout& layout) : at_(at), layout_(&layout) {}
    // Writes the head of a row of `size` bytes, with one copy and no matches.
    static JoinRow begin(char* at, std::size_t size, std::int64_t timeMs, const JoinLayout& layout)
    {
        const JoinRow row(at, layout);
        storeNumber(at, static_cast<std::uint32_t>(size));
        row.setCopies(1);
        row.write(layout.timeAt, timeMs);
        row.setMatches(0);
        return row;
    }

    BytesView all() const { return {at_, loadNumber<std::uint32_t>(at_)}; }
    BytesView packed() const { return all().substr(layout_->headBytes); }
    std::uint32_t copies() const { return read<std::uint32_t>(layout_->copiesAt, 1); }
    std::int64_t timeMs() const { return read<std::int64_t>(layout_->timeAt, 0); }
    // Counted only on a side whose rows are also emitted without a partner.
    std::int64_t matches() const { return read<std::int64_t>(layout_->matchesAt, 0); }
    // REQUIRES, of both: the entry was opened.
    void setCopies(std::uint32_t count) const { write(layout_->copiesAt, count); }
    void setMatches(std::int64_t count) const { write(layout_->matchesAt, count); }

    template <class Visit>
    static void forEach(BytesView rows, const JoinLayout& layout, Visit visit)
    {
        while (!rows.empty()) {
            const JoinRow row(rows.data(), layout);
            rows.remove_prefix(row.all().size());
            visit(row);
        }
    }

private:
    template <class Number>
    Number read(std::size_t at, Number absent) const
    {
        return at == 0 ? absent : loadNumber<Number>(at_ + at);
    }
    template <class Number>
    void write(std::size_t at, Number value) const
    {
        if (at != 0) storeNumber(const_cast<char*>(at_) + at, value);
    }

    const char* at_;
    const JoinLayout* layout_;
};

class JoinRows {
public:
    // A head's tag is its side, and a page's is this much higher.
    static constexpr std::uint8_t kPageTag = 2;

    // Unless the rows are hashed, the head has the newest ones, and full pages stay unchanged.
    // `headKey` and `layout` must outlive the object.
    JoinRows(EntryStore& state, BytesView headKey, std::uint64_t hash, const JoinLayout& layout)
        : state_(state),
          headKey_(headKey),
          hash_(hash),
          head_(state.find(headKey, hash)),
          layout_(layout)
    {
    }
    static Bytes headKeyOf(const KeyEntry& entry);

    // The entries that have rows, oldest first.
    void listEntries(std::vector<KeyEntry*>& out) const;
    // Returns the opened entry that has the row. REQUIRES: not hashed.
    KeyEntry& append(BytesView row);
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
    void sealHead();
    KeyEntry& bucketOf(BytesView packed);
    void rehash();

    EntryStore& state_;
    BytesView headKey_;
    std::uint64_t hash_;
    KeyEntry* head_;
    const JoinLayout& layout_;
};

}  // namespace foreshard::sql
