#pragma once
// Reads the fields that the operator asks for into a record, the same way for every format. Pure.
#include "engine/common/base/result.h"
#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/parsed_batch.h"
#include "engine/connectors/format/row_shaper.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/common/model/job/aggregates.h"
#include "engine/common/model/rows/more_values.h"

#include <cstddef>
#include <limits>
#include <optional>
#include <utility>

namespace foreshard {

// `field(i)` is the text of field i, the numbers first, or nothing when the record has none. An
// empty one counts as missing: a number is NaN then; one that cannot be read rejects the record.
template <class Field>
RejectReason readFields(RecordView& record, ByteArena& arena, Bytes& scratch, FieldCounts counts,
                        Field&& field)
{
    scratch.clear();
    for (std::size_t i = 0; i < counts.numbers + counts.texts; ++i) {
        const FieldText text = field(i);
        if (i >= counts.numbers) {
            packValue(scratch, text && !text->empty() ? text : std::nullopt);
            continue;
        }
        double number = std::numeric_limits<double>::quiet_NaN();
        if (text && !trimmed(*text).empty()) {
            const RejectReason reason = readValue(*text, number);
            if (reason != RejectReason::kNone) return reason;
        }
        if (i == 0)
            record.value = number;
        else
            packValue(scratch, number);
    }
    record.moreValues = arena.store(scratch);
    return RejectReason::kNone;
}

class ValueFields {
public:
    // `source`: which of several. kInvalid: see jobOf() and RowShaper.
    static Result<ValueFields> of(const StreamSchema& schema, std::size_t source, EmptyFields empty)
    {
        ValueFields values;
        values.table_ = TableFields::of(schema, source);
        if (RowShaper::isNeeded(schema)) {
            FS_TRY(values.shaper_, RowShaper::make(schema, source, empty));
            values.list_.texts = values.shaper_->inputs();
        } else {
            FS_TRY(values.list_, aggregatesOf(schema));
        }
        return values;
    }

    std::size_t numbers() const { return list_.numbers.size(); }
    std::size_t count() const { return numbers() + list_.texts.size(); }
    // Field i: the numbers come first.
    const std::string& name(std::size_t i) const
    {
        return i < numbers() ? list_.numbers[i] : list_.texts[i - numbers()];
    }
    // One number is wanted, and every record must have it: `--value`.
    bool plain() const { return list_.required; }
    // read() finds key, time and type as well, among these fields; their texts must live as long as
    // the record.
    bool shapes() const { return shaper_.has_value(); }
    bool isTable() const { return table_.has_value(); }
    bool readsConnectJson() const { return table_ && table_->readsConnectJson; }
    bool isTableField(const std::string& field, TableFields::Kind kind) const
    {
        return table_ && table_->has(field, kind);
    }
    RowShaper* shaper() { return shaper_ ? &*shaper_ : nullptr; }

    // Every field that the source must provide, each once. REQUIRES: the schema given to of().
    std::vector<std::string> sourceFields(const StreamSchema& schema) const;

    // What read() packs into a record.
    FieldCounts fields() const
    {
        return shaper_ ? shaper_->fields() : FieldCounts{numbers(), list_.texts.size()};
    }
    // For the vector path; nothing where the dialect's numbers need the row parser. REQUIRES: the
    // arguments of of().
    std::optional<ColumnShaper> columnShaper(const StreamSchema& schema, EmptyFields empty) const;

    // `field`: see readFields().
    template <class Field>
    RejectReason read(RecordView& record, ByteArena& arena, Field&& field)
    {
        if (!shaper_)
            return readFields(record, arena, packed_, {numbers(), list_.texts.size()}, field);
        for (std::size_t i = 0; i < count(); ++i)
            shaper_->set(i, field(i));
        return shaper_->shape(record, arena);
    }
    // The same, and counts a time that cannot be read.
    template <class Field>
    RejectReason read(RecordView& record, ParsedBatch& out, Field&& field)
    {
        const RejectReason reason = read(record, out.arena, field);
        if (reason == RejectReason::kNone && shaper_ && shaper_->timeUnreadable())
            ++out.timesUnreadable;
        return reason;
    }

private:
    AggregateList list_;
    std::optional<TableFields> table_;
    std::optional<RowShaper> shaper_;
    Bytes packed_;
};

}  // namespace foreshard
