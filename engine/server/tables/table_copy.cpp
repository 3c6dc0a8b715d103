#include "engine/server/tables/table_copy.h"

#include <algorithm>

namespace foreshard {

void TableCopy::add(std::vector<LogMessage> messages)
{
    for (LogMessage& message : messages)
        ahead_.push_back(std::move(message.bytes));
}

Status TableCopy::apply(const TableState& state, const std::set<std::uint64_t>& keptEnds)
{
    std::erase_if(versions_, [&](const auto& one) { return !keptEnds.contains(one.first); });
    Status status;
    const auto decided = [&](const Bytes& message, bool isCommitted) {
        if (isCommitted && status.ok()) status = take(message, keptEnds);
    };
    for (; !ahead_.empty() && position_ < state.end; ahead_.pop_front()) {
        const WriteMark mark = WriteMark::of(ahead_.front());
        held_.add(position_++, mark, std::move(ahead_.front()), decided);
    }
    if (position_ == state.end) held_.decide(position_, state.total, decided);
    flush();
    return status;
}

Status TableCopy::take(BytesView message, const std::set<std::uint64_t>& keptEnds)
{
    const WriteMark mark = WriteMark::of(message);
    if (mark != last_ && keptEnds.contains(last_.end)) {
        flush();
        versions_[last_.end] = rows_;
    }
    last_ = mark;
    ++applied_;
    FS_TRY(RowEdit edit, codec_->editOf(message));
    if (!edit.after.empty()) changes_.add(codec_->counted(edit.after, 1));
    if (!codec_->hasKey()) return {};
    const auto [entry, isNew] =
        changed_.try_emplace(codec_->keyOf(edit.after.empty() ? edit.before : edit.after));
    const Bytes old = isNew ? rowOf(entry->first) : entry->second;
    if (!old.empty()) changes_.add(codec_->counted(old, -1));
    entry->second = std::move(edit.after);
    return {};
}

void TableCopy::flush()
{
    const sql::RowPages pages = std::exchange(changes_, {}).take();
    changed_.clear();
    if (pages.empty()) return;
    sql::RowIndex::Edit edit = rows_.prepare(sql::netRows(sql::rowsOfPages(pages)));
    rows_.commit(edit);
}

bool TableCopy::matches(const TableState& state) const
{
    return last_.end == state.end && last_.tag == state.tag && applied_ == state.total;
}

const sql::RowIndex& TableCopy::rowsAt(std::uint64_t end) const
{
    const auto found = versions_.find(end);
    return found == versions_.end() ? rows_ : found->second;
}

Bytes TableCopy::rowOf(const Bytes& key) const
{
    sql::PageWriter found;
    rows_.find(codec_->table(), key, found);
    const sql::RowPages pages = found.take();
    const sql::CountedRows rows = sql::rowsOfPages(pages);
    return rows.empty() ? Bytes() : Bytes(rows.front().packed);
}

bool TableCopy::hasOldRows(std::span<const RowEdit> edits) const
{
    std::map<Bytes, BytesView> changed;  // by key
    return std::ranges::all_of(edits, [&](const RowEdit& edit) {
        const auto [entry, isNew] =
            changed.try_emplace(codec_->keyOf(edit.after.empty() ? edit.before : edit.after));
        const BytesView old = std::exchange(entry->second, edit.after);
        return isNew ? rowOf(entry->first) == edit.before : old == edit.before;
    });
}

}  // namespace foreshard
