// Functions that read or change a JSON value at a path that is an array of texts, and jsonb_pretty.
#include "engine/common/model/plain_text.h"
#include "engine/query/pipeline/scalar/function_table.h"
#include "engine/query/pipeline/scalar/json/json_forms.h"
#include "engine/query/pipeline/scalar/json/json_view.h"
#include "engine/query/pipeline/scalar/value_text.h"

#include <algorithm>
#include <span>

namespace foreshard::sql {
namespace {

enum class JsonEdit : std::uint8_t {
    kDelete,
    kReplace,
    // These add a missing member or element.
    kSet,
    kInsertBefore,
    kInsertAfter
};

std::vector<BytesView> stepsOfPath(KernelCall& c)
{
    std::vector<BytesView> steps;
    for (json::Items items(c.text(1)); items.next();)
        steps.push_back(json::textOf(items.value(), c.context));
    return steps;
}

// Writes the changed value to `scratch`. The arguments are the value, the path and the new part.
class JsonEditor {
public:
    JsonEditor(KernelCall& c, JsonEdit edit) : c_(c), edit_(edit) {}

    BytesView result()
    {
        constexpr std::size_t kStepsMax = 200;
        const json::Items root(c_.text(0));
        if (!root.isArray() && !root.isObject()) return c_.failText("is a scalar", c_.text(0));
        const std::vector<BytesView> path = stepsOfPath(c_);
        if (path.size() > kStepsMax) return c_.failText("the path is too long");
        if (path.empty() || (edit_ < JsonEdit::kSet && json::itemCount(c_.text(0)) == 0))
            return c_.text(0);
        write(c_.text(0), path);
        return problem_ == nullptr ? c_.ofScratch() : c_.failText(problem_);
    }

private:
    Bytes& beginItem(BytesView name)
    {
        Bytes& out = c_.scratch;
        if (out.back() != '[' && out.back() != '{') out += ',';
        return name.empty() ? out : out.append(name) += ':';
    }

    // Negative: before the first element.
    std::int64_t indexIn(BytesView array, BytesView step)
    {
        const std::optional<std::int64_t> index = parseCell(step, {TypeKind::kBigint});
        if (!index) problem_ = "a step into an array is not an integer";
        return index.value_or(0) + (index < 0 ? json::itemCount(array) : 0);
    }

    void writeTarget(const json::Items& items)
    {
        if (items.isObject() && edit_ > JsonEdit::kSet)
            problem_ = "the member exists: replace it with jsonb_set";
        if (edit_ == JsonEdit::kInsertAfter) beginItem({}) += items.value();
        if (edit_ != JsonEdit::kDelete)
            beginItem(items.isObject() ? items.name() : BytesView()) += c_.text(2);
        if (edit_ == JsonEdit::kInsertBefore) beginItem({}) += items.value();
    }

    void write(BytesView parent, std::span<const BytesView> path)
    {
        json::Items items(parent);
        if (isNull(path[0])) problem_ = "a step of the path is NULL";
        if (problem_ != nullptr || (!items.isArray() && !items.isObject())) {
            c_.scratch += parent;
            return;
        }
        const bool adds = path.size() == 1 && edit_ >= JsonEdit::kSet;
        const std::int64_t index = items.isArray() ? indexIn(parent, path[0]) : 0;
        c_.scratch += items.isArray() ? '[' : '{';
        bool isDone = index < 0;
        if (isDone && adds) c_.scratch += c_.text(2);
        for (std::int64_t i = 0; items.next(); ++i) {
            const bool isIt =
                items.isArray() ? i == index : json::textOf(items.name(), c_.context) == path[0];
            isDone = isDone || isIt;
            if (isIt && path.size() == 1) {
                writeTarget(items);
                continue;
            }
            beginItem(items.isObject() ? items.name() : BytesView());
            if (isIt)
                write(items.value(), path.subspan(1));
            else
                c_.scratch += items.value();
        }
        if (adds && !isDone) beginItem(items.isObject() ? jsonString(path[0]) : "") += c_.text(2);
        c_.scratch += items.isArray() ? ']' : '}';
    }

    KernelCall& c_;
    JsonEdit edit_;
    const char* problem_ = nullptr;
};

BytesView jsonAtListedSteps(KernelCall& c)
{
    BytesView part = c.text(0);
    for (const BytesView step : stepsOfPath(c)) {
        if (isNull(step)) return kNullText;
        const std::optional<std::int64_t> index = parseCell(step, {TypeKind::kBigint});
        part = index && json::Items(part).isArray() ? json::element(part, *index)
                                                    : json::member(part, step, c.context);
    }
    return c.out.type.kind == TypeKind::kText ? json::textOf(part, c.context) : part;
}

BytesView prettyJson(KernelCall& c)
{
    Bytes canonical;
    json::appendCanonical(canonical, c.text(0));
    std::size_t depth = 0;
    for (BytesView rest = canonical; !rest.empty();) {
        const char first = rest[0];
        const bool opens = first == '[' || first == '{';
        const bool closes = first == ']' || first == '}';
        if (c.scratch.size() > 8 * canonical.size() + kTextGrowthMax) return c.tooLong();
        if (closes && depth > 0) c.scratch.append("\n").append(4 * --depth, ' ');
        if (first == '"') {
            c.scratch += takeJsonValue(rest);
            continue;
        }
        c.scratch += first;
        rest.remove_prefix(rest.starts_with(", ") ? 2 : 1);
        if (opens) ++depth;
        if (first == ',' || (opens && rest.find_first_of("]}") != 0))
            c.scratch.append("\n").append(4 * depth, ' ');
    }
    return c.ofScratch();
}

}  // namespace

void addJsonEdits(FunctionTable& table)
{
    using enum JsonEdit;
    table.add("jsonb_set(JSON, JSON, JSON, BOOLEAN) JSON", [](KernelCall& c) {
        return JsonEditor(c, c.cell(3) != 0 ? kSet : kReplace).result();
    });
    table.add("jsonb_insert(JSON, JSON, JSON, BOOLEAN?) JSON", [](KernelCall& c) {
        return JsonEditor(c, c.has(3) && c.cell(3) != 0 ? kInsertAfter : kInsertBefore).result();
    });
    table.add("jsonb_delete_path(JSON, JSON) JSON",
              [](KernelCall& c) { return JsonEditor(c, kDelete).result(); });
    table.add("$json_extract(JSON, JSON) JSON", jsonAtListedSteps);
    table.add("$json_extract_text(JSON, JSON) TEXT", jsonAtListedSteps);
    table.add("jsonb_pretty(JSON) TEXT", prettyJson);
}

}  // namespace foreshard::sql
