#pragma once
// KeyEmitter tells KeyedState which key and record the rows of an operator belong to. Internal to
// KeyedState.
#include "engine/query/state/keyed_frame.h"
#include "engine/query/state/keyed_state.h"

#include <stdexcept>

namespace foreshard {

class KeyedState::KeyEmitter final : public Emitter {
public:
    // For one call of the operator.
    KeyEmitter(KeyedState& state, RowTaker* rows, Offset offset, BytesView key)
        : state_(state), rows_(rows), offset_(offset), key_(key)
    {
    }
    // For the frame's current record. Throws std::length_error at kRowBytesMax.
    KeyEmitter(KeyedState& state, RowTaker* rows, const KeyedFrame& frame)
        : state_(state), rows_(rows), frame_(&frame)
    {
    }

    void emit(const std::vector<Cell>& row) override
    {
        constexpr std::size_t kCellBytes = 9;
        // The final row supersedes an early one.
        if (early_ && state_.rowBytes_ > kRowBytesMax / 2) return;
        state_.rowBytes_ += key().size() + (row.size() + 2) * kCellBytes;
        for (const Cell& cell : row)
            if (const auto* text = std::get_if<BytesView>(&cell)) state_.rowBytes_ += text->size();
        if (frame_ == nullptr) return rows_->take(offset_, key_, row);
        if (state_.rowBytes_ > kRowBytesMax && !state_.open_.empty())
            throw std::length_error("the frame's rows exceed their limit");
        rows_->take(frame_->records.offset(frame_->rows[frame_->current]), key(), row);
    }
    void put(const RowMark& mark, const std::vector<Cell>& row) override
    {
        early_ = mark.kind == RowKind::kEarly;
        state_.final_.put(key(), mark, row);
    }
    bool listens() const override { return rows_ != nullptr; }
    Emitter* orNull() { return rows_ == nullptr && state_.open_.empty() ? nullptr : this; }

private:
    BytesView key() const { return frame_ ? frame_->entries[frame_->current]->key() : key_; }

    KeyedState& state_;
    RowTaker* rows_;
    const KeyedFrame* frame_ = nullptr;
    Offset offset_ = 0;
    BytesView key_;
    bool early_ = false;  // the row that was put last
};

}  // namespace foreshard
