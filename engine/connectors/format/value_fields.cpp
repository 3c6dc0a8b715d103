#include "engine/connectors/format/value_fields.h"

namespace foreshard {

std::vector<std::string> ValueFields::sourceFields(const StreamSchema& schema) const
{
    std::vector<std::string> names;
    if (!shaper_) {
        for (const std::string& own : {keyFieldsOf(schema)[0], schema.timeField, schema.typeField})
            if (!own.empty()) placeField(names, own);
    }
    for (std::size_t i = 0; i < count(); ++i)
        placeField(names, name(i));
    return names;
}

std::optional<ColumnShaper> ValueFields::columnShaper(const StreamSchema& schema,
                                                      EmptyFields empty) const
{
    if (shaper_) {
        ColumnPlan plan = shaper_->columnPlan();
        const bool onlyTexts = plan.key.empty() && plan.lets.empty() && !plan.where;
        if (!plan.forms.hasPlainNumbers() && !onlyTexts) return std::nullopt;
        return ColumnShaper(std::move(plan));
    }
    ColumnPlan plan;
    const auto place = [&plan](const std::string& name) { return placeField(plan.inputs, name); };
    plan.key = {place(schema.keyField.empty() ? "key" : schema.keyField)};
    if (!schema.timeField.empty()) plan.time = place(schema.timeField);
    if (!schema.typeField.empty()) plan.type = place(schema.typeField);
    for (const std::string& name : list_.numbers)
        plan.numbers.push_back(place(name));
    for (const std::string& name : list_.texts)
        plan.texts.push_back(place(name));
    plan.required = plain();
    plan.nullKeyIsEmpty = empty == EmptyFields::kEmptyText;
    return ColumnShaper(std::move(plan));
}

}  // namespace foreshard
