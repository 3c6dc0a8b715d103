#pragma once
// What is known of each shard, found at once and walked in the order of the ids. Every id below the
// highest has a place: right for shards of an assignment, whose ids have no gaps, and for no other
// numbers.
#include "engine/common/base/ids.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

namespace foreshard {

template <class T>
class ShardTable {
public:
    class Iterator {
    public:
        Iterator(const ShardTable& table, std::size_t at) : table_(&table), at_(at)
        {
            skipUnknown();
        }
        std::pair<ShardId, const T&> operator*() const
        {
            return {ShardId{static_cast<std::uint32_t>(at_)}, *table_->known_[at_]};
        }
        Iterator& operator++()
        {
            ++at_;
            skipUnknown();
            return *this;
        }
        friend bool operator==(const Iterator&, const Iterator&) = default;

    private:
        void skipUnknown()
        {
            while (at_ < table_->known_.size() && !table_->known_[at_])
                ++at_;
        }

        const ShardTable* table_;
        std::size_t at_;
    };

    // As in a std::map, what is not known yet begins to be.
    T& operator[](ShardId shard)
    {
        if (shard.value >= known_.size()) known_.resize(std::size_t{shard.value} + 1);
        std::unique_ptr<T>& known = known_[shard.value];
        if (!known) known = std::make_unique<T>();
        return *known;
    }
    // Null for a shard that is not known.
    const T* find(ShardId shard) const
    {
        return shard.value < known_.size() ? known_[shard.value].get() : nullptr;
    }
    T* find(ShardId shard) { return const_cast<T*>(std::as_const(*this).find(shard)); }
    void erase(ShardId shard)
    {
        if (shard.value < known_.size()) known_[shard.value].reset();
    }
    Iterator begin() const { return {*this, 0}; }
    Iterator end() const { return {*this, known_.size()}; }

private:
    std::vector<std::unique_ptr<T>> known_;
};

}  // namespace foreshard
