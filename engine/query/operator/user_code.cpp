#include "engine/query/operator/user_code.h"

#include "engine/common/model/rows/more_values.h"
#include "engine/common/model/plain_text.h"
#include "engine/common/wire/little_endian.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>
#include <set>
#include <stdexcept>

namespace foreshard {
namespace {

constexpr std::size_t kNameBytesMax = 64;
constexpr std::size_t kCellBytes = 16;
constexpr BytesView kNameLetters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";

ForeshardText textOf(BytesView text) { return {text.empty() ? "" : text.data(), text.size()}; }

BytesView checkedText(const UserShape::Column& column, const ForeshardText& text)
{
    if (text.data == nullptr) return "";
    if (text.size <= FORESHARD_TEXT_BYTES_MAX) return {text.data, text.size};
    throw std::length_error("column " + column.name + " exceeds 1 MiB: store less in it");
}

// Processors differ in the bits of the NaNs that they make.
char* storeScalar(char* to, double number)
{
    if (std::isnan(number)) number = std::numeric_limits<double>::quiet_NaN();
    std::memcpy(to, &number, sizeof number);
    return to + sizeof number;
}

}  // namespace

Status UserShape::check() const
{
    if (columns.empty() || columns.size() > FORESHARD_COLUMNS_MAX)
        return Error{Errc::kInvalid, "it has no columns, or too many: declare 1 to 64"};
    if (numbers.size() + texts.size() > FORESHARD_FIELDS_MAX)
        return Error{Errc::kInvalid, "it requests too many fields: declare at most 64"};
    std::set<std::string> taken = {"", "key"};
    for (const Column& column : columns) {
        if (!taken.insert(column.name).second || column.name.size() > kNameBytesMax
            || column.name.find_first_not_of(kNameLetters) != std::string::npos)
            return Error{
                Errc::kInvalid,
                "a column cannot be named '" + printable(column.name)
                    + "': use unique names of up to 64 letters, digits and _, other than key"};
        if (column.text.size() > FORESHARD_TEXT_BYTES_MAX)
            return Error{
                Errc::kInvalid,
                "column " + column.name + " has an initial value above 1 MiB: use a smaller one"};
    }
    const auto unfit = [](const std::string& name) {
        return name.empty() || name != printable(name);
    };
    if (std::ranges::any_of(numbers, unfit) || std::ranges::any_of(texts, unfit))
        return Error{Errc::kInvalid, "it requests a field without a valid name: specify one"};
    return {};
}

std::size_t UserShape::textColumns() const
{
    return static_cast<std::size_t>(std::ranges::count(columns, true, &Column::isText));
}

Bytes UserShape::initial() const
{
    Bytes fixed(std::max<std::size_t>(1, columns.size() - textColumns()) * sizeof(double), '\0');
    char* to = fixed.data();
    for (const Column& column : columns)
        if (!column.isText) to = storeScalar(to, column.number);
    return fixed;
}

void UserShape::read(const KeyStateView& state, ForeshardValue* values) const
{
    const char* from = state.fixed;
    NumberReader sections(state.rest);
    for (const Column& column : columns) {
        ForeshardValue& value = *values++ = {};
        if (column.isText) {
            value.text =
                textOf(state.rest.empty() ? BytesView(column.text)
                                          : sections.takeBytes(sections.take<std::uint32_t>()));
        } else {
            std::memcpy(&value.number, from, sizeof(double));
            from += sizeof(double);
        }
    }
}

void UserShape::toCells(const ForeshardValue* values, std::vector<Cell>& row) const
{
    row.assign(columns.size(), {});
    for (std::size_t i = 0; i < columns.size(); ++i) {
        if (columns[i].isText)
            row[i] = checkedText(columns[i], values[i].text);
        else if (!std::isnan(values[i].number))
            row[i] = Number{values[i].number};
    }
}

UserCall::UserCall(const UserShape& shape, const OperatorPlan& plan, const KeyState& state,
                   const RecordView& record, Emitter* out)
    : shape_(shape), state_(state), out_(out)
{
    shape.read(state.view(), values_.data());
    for (std::size_t i = 0; i < plan.places.numbers.size(); ++i)
        numbers_[i] = numberOf(record, plan.places.numbers[i]);
    for (std::size_t i = 0; i < plan.places.texts.size(); ++i) {
        const auto text =
            textIn(record.moreValues, plan.aggregates.numbers.size(), plan.places.texts[i]);
        texts_[i] = text ? textOf(*text) : ForeshardText{};
    }
    view_ = {.config = plan.config.c_str(),
             .context = nullptr,
             .key = textOf(record.key),
             .line = textOf(lineOf(record)),
             .time_ms = record.eventTimeMs,
             .offset = record.offset,
             .numbers = numbers_.data(),
             .texts = texts_.data(),
             .state = values_.data(),
             .copy = copy,
             .out = put,
             .engine = this};
}

ForeshardText UserCall::copy(const ForeshardCall* call, const char* data, std::size_t size)
{
    UserCall& self = *static_cast<UserCall*>(call->engine);
    try {
        // A wild size is the record's failure, and must not look like a machine without memory.
        if (size > FORESHARD_TEXT_BYTES_MAX)
            throw std::length_error("it copies a text of more than 1 MiB: store less");
        constexpr std::size_t kCopiedBytesMax = 64U << 20U;
        if ((self.copiedBytes_ += size) > kCopiedBytesMax)
            throw std::length_error("it copies more than 64 MiB for one record: copy less");
        if (size > 0) return textOf(self.copies_.emplace_front(data, size));
    } catch (const std::exception&) {
        self.failure_ = std::current_exception();
    }
    return textOf({});
}

void UserCall::put(const ForeshardCall* call, const ForeshardValue* row)
{
    UserCall& self = *static_cast<UserCall*>(call->engine);
    try {
        if (!self.failure_) self.keepRow(row);
    } catch (const std::exception&) {
        self.failure_ = std::current_exception();
    }
}

void UserCall::keepRow(const ForeshardValue* row)
{
    rowBytes_ += view_.key.size + kCellBytes * shape_.columns.size();
    for (std::size_t i = 0; i < shape_.columns.size(); ++i)
        if (shape_.columns[i].isText)
            rowBytes_ += checkedText(shape_.columns[i], row[i].text).size();
    if (rowBytes_ > FORESHARD_OUT_BYTES_MAX)
        throw std::length_error("it outputs more than 4 MiB for one record: output fewer rows");
    if (out_ == nullptr) return;
    shape_.toCells(row, rows_.emplace_back());
    for (Cell& cell : rows_.back())
        if (auto* text = std::get_if<BytesView>(&cell)) *text = copies_.emplace_front(*text);
}

void UserCall::commit()
{
    if (failure_) std::rethrow_exception(failure_);
    Bytes rest;  // apart, since the new texts may lie within the old ones
    char* to = state_.fixed();
    for (std::size_t i = 0; i < shape_.columns.size(); ++i) {
        if (!shape_.columns[i].isText) {
            to = storeScalar(to, values_[i].number);
            continue;
        }
        const BytesView text = checkedText(shape_.columns[i], values_[i].text);
        appendNumber(rest, static_cast<std::uint32_t>(text.size()));
        rest += text;
    }
    if (rest != state_.rest()) state_.restToWrite() = std::move(rest);
    for (const std::vector<Cell>& row : rows_)
        out_->emit(row);
}

}  // namespace foreshard
