#include "engine/connectors/format/row_shaper.h"

#include "engine/connectors/format/field_values.h"
#include "engine/connectors/format/table_fields.h"
#include "engine/connectors/format/value_fields.h"
#include "engine/common/model/job/job_rules.h"
#include "engine/common/model/plain_text.h"

#include <algorithm>
#include <utility>

namespace foreshard {

bool RowShaper::isNeeded(const StreamSchema& schema)
{
    const Result<Dialect> dialect = dialectOf(schema);
    const Result<AggregateList> aggregates = aggregatesOf(schema);
    if (aggregates.ok() && !aggregates->derived.empty()) return true;
    return !dialect.ok() || !dialect->hasPlainFields() || !schema.where.empty()
           || !schema.lets.empty() || !schema.operators.empty() || !schema.sources.empty()
           || schema.keyField.find(',') != std::string::npos;
}

Result<RowShaper> RowShaper::make(const StreamSchema& schema, std::size_t source, EmptyFields empty)
{
    FS_TRY(const Job job, jobOf(schema));
    FS_TRY(const StreamSchema own, schemaOfSource(schema, source));
    RowShaper shaper;
    shaper.empty_ = empty;
    FS_TRY(const Dialect dialect, dialectOf(schema, source));
    FS_TRY(shaper.forms_, FieldForms::of(dialect));
    if (job.reachMs() > 0)
        shaper.timeUse_ = hasCurrentRules(schema) ? TimeUse::kDataAndFiltered : TimeUse::kData;
    const auto keepsNullKeys = [](const OperatorPlan& plan) {
        return plan.followsSql()
               && (plan.kind == OperatorKind::kJoin || plan.kind == OperatorKind::kDedup);
    };
    shaper.empties_.acceptsKey =
        empty == EmptyFields::kEmptyText || std::ranges::any_of(job.operators, keepsNullKeys);
    FS_TRY_STATUS(shaper.addSteps(own, job.fields.derived));
    if (TableFields::of(schema, source))
        FS_TRY_STATUS(shaper.placeTable(schema, source, own.timeField));
    else
        shaper.placeFields(job, own, source);
    std::vector<Step>& lets = shaper.lets_;
    if (shaper.time_ < lets.size()) lets[shaper.time_].forTime = true;
    for (auto let = lets.rbegin(); let != lets.rend(); ++let)
        for (const std::size_t used : let->places)
            if (let->forTime && used < lets.size()) lets[used].forTime = true;
    shaper.row_.resize(shaper.lets_.size() + shaper.inputs_.size());
    for (std::size_t i = 0; i < lets.size(); ++i)
        lets[i].kept = i == shaper.type_ || std::ranges::count(shaper.key_, i) > 0
                       || std::ranges::count(shaper.texts_, i) > 0;
    return shaper;
}

void RowShaper::placeFields(const Job& job, const StreamSchema& own, std::size_t source)
{
    const auto place = [&](const std::string& name) {
        for (std::size_t i = 0; i < job.sources.size(); ++i) {
            if (!name.starts_with(job.sources[i] + '.')) continue;
            return i == source ? placeOf(name.substr(job.sources[i].size() + 1), lets_.size())
                               : kAbsent;
        }
        return placeOf(name, lets_.size());
    };
    for (const std::string& name : keyFieldsOf(own))
        key_.push_back(placeOf(name, lets_.size()));
    if (!own.timeField.empty()) time_ = place(own.timeField);
    if (!own.typeField.empty()) type_ = place(own.typeField);
    for (const std::string& name : job.fields.numbers)
        numbers_.push_back(place(name));
    for (const std::string& name : job.fields.texts)
        texts_.push_back(place(name));
    empties_.rejectsNumber = job.fields.required && numbers_.front() != kAbsent;
}

Status RowShaper::placeTable(const StreamSchema& schema, std::size_t source,
                             const std::string& timeField)
{
    const TableFields table = TableFields::of(schema, source).value();
    for (const std::string& name : table.names)
        texts_.push_back(placeOf(name, lets_.size()));
    if (table.computesTime) {
        FS_TRY(computedTime_, ComputedTime::of(schema, source));
    } else if (mayHaveEventTime(schema, source)) {
        time_ = placeOf(timeField, lets_.size());
    } else {
        timeUse_ = TimeUse::kNone;
    }
    return {};
}

double RowShaper::keptBytesEstimate(double rowBytes) const
{
    std::vector<double> lengths;
    double kept = 0;
    for (const Step& let : lets_) {
        const Statement& statement = let.expression.statement();
        double bytes = statement.growth.literalBytes;
        for (const Statement::Parameter& parameter : statement.parameters) {
            const std::size_t at = let.places[parameter.field];
            bytes = statement.growth.combine(bytes, at < lengths.size() ? lengths[at] : rowBytes);
        }
        lengths.push_back(bytes * statement.growth.factor);
        if (let.kept) kept += lengths.back();
    }
    return kept;
}

std::size_t RowShaper::takeKeptBytes()
{
    std::size_t bytes = 0;
    for (Step& let : lets_)
        bytes += std::exchange(let.keptBytes, 0);
    return bytes;
}

ColumnPlan RowShaper::columnPlan() const
{
    const auto columnStep = [](const Step& step) {
        return ColumnPlan::Step{ColumnExpression(step.expression), step.places,
                                step.forWhere || step.forTime, step.kept};
    };
    ColumnPlan plan;
    plan.inputs = inputs_;
    plan.timeCopies = timeCopies_;
    for (const Step& let : lets_)
        plan.lets.push_back(columnStep(let));
    if (where_) plan.where = columnStep(*where_);
    plan.key = key_;
    plan.numbers = numbers_;
    plan.texts = texts_;
    plan.time = time_;
    plan.computedTime = computedTime_;
    plan.type = type_;
    plan.timeUse = timeUse_;
    plan.required = empties_.rejectsNumber;
    plan.nullKeyIsEmpty = empties_.acceptsKey;
    plan.forms = forms_;
    return plan;
}

Result<Expression> RowShaper::compile(const std::string& text) const
{
    FS_TRY(Expression written, Expression::compile(text));
    if (timestampField_.empty() || std::ranges::count(written.fields(), timestampField_) == 0)
        return written;
    return Expression::compile(withTimestamps(
        text, timestampField_, [this](BytesView time) { return forms_.timeOfLiteral(time); }));
}

Status RowShaper::addSteps(const StreamSchema& schema, const std::vector<std::string>& derived)
{
    const auto definesTime = [&schema](BytesView let) {
        return trimmed(let.substr(0, let.find('='))) == schema.timeField;
    };
    if (hasCurrentRules(schema) && std::ranges::none_of(schema.lets, definesTime))
        timestampField_ = schema.timeField;
    for (const std::string& let : schema.lets) {
        const std::size_t equals = let.find('=');
        const Bytes name(trimmed(BytesView(let).substr(0, equals)));
        if (equals == std::string::npos || splitName(name + '=').first.empty())
            return Error{Errc::kInvalid,
                         "--let " + printable(let) + ": it has no name: write NAME=EXPRESSION"};
        FS_TRY(Expression expression,
               compile(let.substr(equals + 1)).during("--let " + printable(let)));
        lets_.push_back({name, std::move(expression)});
    }
    for (const std::string& text : derived) {
        FS_TRY(Expression expression, compile(text).during("--agg, in a FILTER"));
        lets_.push_back({text, std::move(expression)});
    }
    if (!schema.where.empty()) {
        FS_TRY(Expression expression,
               compile(schema.where).during("--where " + printable(schema.where)));
        where_ = Step{{}, std::move(expression), {}, true};
    }
    const auto link = [this](Step& step, std::size_t lets) {
        for (const std::string& name : step.expression.fields()) {
            const std::size_t place = step.places.emplace_back(placeOf(name, lets));
            if (step.forWhere && place < lets) lets_[place].forWhere = true;
        }
    };
    if (where_) link(*where_, lets_.size());
    for (std::size_t i = lets_.size(); i-- > 0;)
        link(lets_[i], i);
    return {};
}

std::size_t RowShaper::placeOf(const std::string& name, std::size_t lets)
{
    while (lets-- > 0)
        if (lets_[lets].name == name) return lets;
    for (const TimeForm form : {TimeForm::kMillis, TimeForm::kIso}) {
        if (timestampField_.empty() || name != timeAlias(timestampField_, form)) continue;
        const auto known = std::ranges::find(timeCopies_, form, &ColumnPlan::TimeCopy::form);
        if (known != timeCopies_.end()) return known->place;
        placeField(inputs_, timestampField_);  // the first input of that name stays as written
        timeCopies_.push_back({lets_.size() + inputs_.size(), form});
        inputs_.push_back(timestampField_);
        return timeCopies_.back().place;
    }
    return lets_.size() + placeField(inputs_, name);
}

FieldText RowShaper::plainOf(FieldText text, ByteArena& arena) const
{
    if (!text) return text;
    if (const FieldText plain = forms_.plainNumber(*text, arena)) return plain;
    return parseNumber(*text) ? "not a number" : text;
}

void RowShaper::makeNumbersPlain(ByteArena& arena)
{
    plainRow_.resize(row_.size());
    for (std::size_t i = lets_.size(); i < row_.size(); ++i)
        plainRow_[i] = plainOf(row_[i], arena);
}

RejectReason RowShaper::evaluate(Step& step)
{
    return step.expression.evaluate(row_, step.places, empty_ == EmptyFields::kDash, plainRow_);
}

RejectReason RowShaper::evaluateLet(std::size_t index, ByteArena& arena)
{
    Step& let = lets_[index];
    const RejectReason reason = evaluate(let);
    if (reason != RejectReason::kNone) return reason;
    row_[index] = let.expression.text();
    if (row_[index] && let.kept) {
        let.keptBytes += row_[index]->size();
        row_[index] = arena.store(*row_[index]);
    }
    // A text is made of fields as they are written.
    if (!plainRow_.empty())
        plainRow_[index] = let.expression.isNumber() ? row_[index] : plainOf(row_[index], arena);
    return RejectReason::kNone;
}

RejectReason RowShaper::evaluateLets(bool forWhere, ByteArena& arena)
{
    RejectReason reason = RejectReason::kNone;
    for (std::size_t i = 0; i < lets_.size() && reason == RejectReason::kNone; ++i)
        if (lets_[i].forWhere == forWhere) reason = evaluateLet(i, arena);
    return reason;
}

RejectReason RowShaper::computeEventTime(RecordView& record) const
{
    std::vector<TextColumn> texts;
    for (const std::size_t field : computedTime_->fields())
        texts.push_back({at(texts_[field]).value_or(kNullText)});
    const std::int64_t ms = computedTime_->timesOf(texts).front();
    if (ms == kNoTime)
        return computedTime_->isRequired() ? RejectReason::kTimeNotATime : RejectReason::kNone;
    record.eventTimeMs = ms;
    if (timeUse_ != TimeUse::kNone) record.streamTimeMs = ms;
    return RejectReason::kNone;
}

RejectReason RowShaper::readEventTime(RecordView& record)
{
    if (computedTime_) return computeEventTime(record);
    const bool timed = timeUse_ != TimeUse::kNone;
    const std::optional<std::int64_t> time = at(time_) ? forms_.time(*at(time_)) : std::nullopt;
    timeUnreadable_ = time_ != kAbsent && !time;
    if (timed && (!time || !isEventTime(*time))) return RejectReason::kTimeNotATime;
    record.eventTimeMs = time.value_or(0);
    if (!timed) return RejectReason::kNone;
    record.streamTimeMs = *time;
    record.repeatsAfterMs = forms_.repeatsAfter(*at(time_), *time, plainMinute_);
    return RejectReason::kNone;
}

// A filtered row without a readable time is not an error.
void RowShaper::readTimeOfFiltered(RecordView& record, ByteArena& arena)
{
    for (std::size_t i = 0; i < lets_.size(); ++i) {
        const bool isMissing = lets_[i].forTime && !lets_[i].forWhere;
        if (isMissing && evaluateLet(i, arena) != RejectReason::kNone) return;
    }
    readEventTime(record);
}

RejectReason RowShaper::shape(RecordView& record, ByteArena& arena)
{
    constexpr RejectReason kFine = RejectReason::kNone;
    for (const auto& [place, form] : timeCopies_)
        if (row_[place] && !forms_.convertTime(*row_[place], form, arena))
            return RejectReason::kTimeNotATime;
    if (!forms_.hasPlainNumbers()) makeNumbersPlain(arena);
    RejectReason reason = evaluateLets(true, arena);
    if (reason == kFine && where_) {
        reason = evaluate(*where_);
        if (reason == kFine && !where_->expression.holds()) {
            if (timeUse_ == TimeUse::kDataAndFiltered) readTimeOfFiltered(record, arena);
            return RejectReason::kFiltered;
        }
    }
    if (reason == kFine) reason = evaluateLets(false, arena);
    if (reason == kFine && !key_.empty()) reason = readKey(record, arena);
    if (reason == kFine) reason = readEventTime(record);
    if (reason != kFine) return reason;
    if (at(type_)) record.type = *at(type_);
    reason = readValues(record, arena);
    // What expressions make of a record must fit into a frame, too.
    constexpr std::size_t kMadeBytesMax = 20U << 20U;
    return record.key.size() + record.moreValues.size() > kMadeBytesMax
               ? RejectReason::kExpressionFailed
               : reason;
}

RejectReason RowShaper::readKey(RecordView& record, ByteArena& arena)
{
    packed_.clear();
    for (const std::size_t place : key_) {
        if (!row_[place] && !empties_.acceptsKey) return RejectReason::kKeyMissing;
        record.key = row_[place].value_or(BytesView{});
        if (key_.size() == 1) return RejectReason::kNone;
        packed_.append(csvField(record.key)) += ',';
    }
    packed_.pop_back();
    record.key = arena.store(packed_);
    return RejectReason::kNone;
}

RejectReason RowShaper::readValues(RecordView& record, ByteArena& arena)
{
    if (key_.empty()) {  // in a table, an empty text is not NULL
        packed_.clear();
        for (const std::size_t place : texts_)
            packValue(packed_, at(place));
        record.moreValues = arena.store(packed_);
        return RejectReason::kNone;
    }
    if (empties_.rejectsNumber && trimmed(at(numbers_.front()).value_or("")).empty())
        return RejectReason::kValueMissing;
    return readFields(record, arena, packed_, {numbers_.size(), texts_.size()}, [&](std::size_t i) {
        if (i >= numbers_.size()) return at(texts_[i - numbers_.size()]);
        const FieldText text = at(numbers_[i]);
        if (empty_ == EmptyFields::kDash && text == "-") return FieldText("0");
        return text && !plainRow_.empty() ? plainRow_[numbers_[i]] : text;
    });
}

}  // namespace foreshard
