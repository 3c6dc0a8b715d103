#include "engine/query/operator/user_operator.h"

#include "engine/common/model/plain_text.h"
#include "engine/query/operator/sections.h"
#include "engine/query/operator/user_code.h"

#include <algorithm>
#include <utility>

namespace foreshard {
namespace {

constexpr std::size_t kScriptBytesMax = 256U << 10U;

class UserOperator final : public KeyedOperator {
public:
    UserOperator(OperatorPlan plan, std::unique_ptr<UserCode> code)
        : plan_(std::move(plan)),
          code_(std::move(code)),
          shape_(code_->shape()),
          initial_(shape_.initial())
    {
        for (const UserShape::Column& column : shape_.columns)
            columns_.push_back(column.name);
    }

    const std::vector<std::string>& columns() const override { return columns_; }
    BytesView initial() const override { return initial_; }
    void apply(const KeyState& state, const RecordView& record, Emitter* out) const override
    {
        UserCall call(shape_, plan_, state, record, out);
        code_->apply(call);
    }
    void result(const KeyStateView& state, std::vector<Cell>& row) const override
    {
        std::array<ForeshardValue, FORESHARD_COLUMNS_MAX> values;
        shape_.read(state, values.data());
        shape_.toCells(values.data(), row);
    }
    Status check(const KeyStateView& state) const override
    {
        const std::size_t texts = shape_.textColumns();
        bool fits = areSections(state.rest, texts);
        for (std::size_t i = 0; fits && i < texts; ++i)
            fits = sectionOf(state.rest, i).size() <= FORESHARD_TEXT_BYTES_MAX;
        if (fits) return {};
        return Error{Errc::kCorrupt,
                     "serialized state lacks the text columns that its operator declares"};
    }

private:
    OperatorPlan plan_;
    std::unique_ptr<UserCode> code_;
    const UserShape& shape_;
    Bytes initial_;
    std::vector<std::string> columns_;
};

std::string taskOf(const OperatorPlan& plan) { return "--operator " + printable(plan.text); }

Result<std::unique_ptr<UserCode>> load(const OperatorPlan& plan)
{
    return (plan.kind == OperatorKind::kLua ? loadScript(plan) : loadPlugin(plan))
        .during(taskOf(plan));
}

Status readScript(Disk& disk, OperatorPlan& plan)
{
    Result<Bytes> script = disk.readWhole(plan.file);
    if (!script.ok()) return Error{Errc::kInvalid, script.error().message};
    if (script->size() > kScriptBytesMax)
        return Error{Errc::kInvalid, "the script is longer than 256 KiB: shorten it"};
    plan.code = std::move(*script);
    return {};
}

bool areAt(const std::vector<std::string>& wanted, const std::vector<std::size_t>& places,
           const std::vector<std::string>& fields)
{
    return std::ranges::equal(wanted, places, [&](const std::string& name, std::size_t place) {
        return fields.at(place) == name;
    });
}

}  // namespace

Result<OperatorText> describeOperator(Disk& disk, const std::string& text)
{
    FS_TRY(OperatorPlan plan, outlineOf(text));
    const bool script = plan.kind == OperatorKind::kLua;
    if (!script && plan.kind != OperatorKind::kPlugin) return OperatorText{text};
    const std::size_t givenBytes = plan.file.size();
    FS_TRY_STATUS((script ? readScript(disk, plan) : identifyPlugin(plan)).during(taskOf(plan)));
    FS_TRY(const std::unique_ptr<UserCode> code, load(plan));
    return OperatorText{std::string(text).replace(text.find(':') + 1, givenBytes, plan.file),
                        plan.code, code->shape().numbers, code->shape().texts};
}

Result<std::unique_ptr<KeyedOperator>> makeUserOperator(const OperatorPlan& plan)
{
    FS_TRY(std::unique_ptr<UserCode> code, load(plan));
    if (!areAt(code->shape().numbers, plan.places.numbers, plan.aggregates.numbers)
        || !areAt(code->shape().texts, plan.places.texts, plan.aggregates.texts))
        return Error{Errc::kInvalid, taskOf(plan) + ": it requests different fields than when "
            "the stream began: select fields from config only"};
    return {std::make_unique<UserOperator>(plan, std::move(code))};
}

}  // namespace foreshard
