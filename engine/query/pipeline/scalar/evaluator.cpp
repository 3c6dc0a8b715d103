#include "engine/query/pipeline/scalar/evaluator.h"

#include "engine/query/pipeline/scalar/function_table.h"

#include <algorithm>
#include <utility>

namespace foreshard::sql {

struct Evaluator::Node {
    enum class Form : std::uint8_t {
        kColumn,
        kLiteral,
        kKernel,
        kAnd,
        kOr,
        kCase,
        kCoalesce,
        kTry
    };
    Form form = Form::kLiteral;
    DataType type;
    std::int64_t cell = 0;
    std::string text;
    Kernel kernel;
    std::vector<Node> arguments;
};

namespace {

using ScalarNode = Evaluator::Node;
using NodeForm = ScalarNode::Form;

NodeForm formOf(const Scalar& scalar)
{
    if (scalar.kind == Scalar::Kind::kColumn) return NodeForm::kColumn;
    if (scalar.kind == Scalar::Kind::kLiteral) return NodeForm::kLiteral;
    if (scalar.arguments.empty()) return NodeForm::kKernel;
    if (scalar.text == kTryCall) return NodeForm::kTry;
    if (scalar.text == "and") return NodeForm::kAnd;
    if (scalar.text == "or") return NodeForm::kOr;
    if (scalar.text == "case" && scalar.arguments.size() % 2 == 1) return NodeForm::kCase;
    return scalar.text == "coalesce" ? NodeForm::kCoalesce : NodeForm::kKernel;
}

Result<ScalarNode> compileNode(const Scalar& scalar)
{
    if (formOf(scalar) == NodeForm::kTry && scalar.arguments.back().kind != Scalar::Kind::kCall)
        return compileNode(scalar.arguments.back());
    ScalarNode node{formOf(scalar), scalar.type, scalar.cell, scalar.text, {}, {}};
    for (const Scalar& argument : scalar.arguments) {
        FS_TRY(ScalarNode compiled, compileNode(argument));
        node.arguments.push_back(std::move(compiled));
    }
    if (node.form == NodeForm::kKernel) {
        FS_TRY(node.kernel, FunctionTable::builtIn().kernelOf(scalar));
    }
    return node;
}

// Keeps the rows at whose index `keeps` is true, without a branch.
template <class Keeps>
void keepRowsIf(std::vector<std::uint32_t>& rows, Keeps keeps)
{
    std::size_t kept = 0;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        const bool keep = keeps(i);
        rows[kept] = rows[i];
        kept += keep ? 1 : 0;
    }
    rows.resize(kept);
}

void scatter(Operand from, RowList positions, Column& to)
{
    if (to.type.isText()) {
        for (std::size_t i = 0; i < positions.size(); ++i)
            to.texts[positions[i]] = from.text(i);
    } else {
        for (std::size_t i = 0; i < positions.size(); ++i)
            to.cells[positions[i]] = from.cell(i);
    }
}

// Computes expressions for a selection of a batch's rows. A result has one value for each
// selected row, and may point into the `storage` that the caller provides.
class Evaluation {
public:
    // An empty selection stands for all rows.
    Evaluation(const RowBatch& batch, ValueContext& context, RowList selection = {})
        : batch_(batch),
          context_(context),
          selection_(selection),
          rows_(selection.empty() ? batch.size() : selection.size())
    {
    }

    Operand compute(const ScalarNode& node, Column& storage) const
    {
        switch (node.form) {
            case NodeForm::kColumn:
                return read(batch_.columns[static_cast<std::size_t>(node.cell)], storage);
            case NodeForm::kLiteral:
                return constant(node, storage);
            case NodeForm::kKernel:
                storage = runKernel(node);
                break;
            case NodeForm::kAnd:
            case NodeForm::kOr:
                storage = connect(node, node.form == NodeForm::kOr ? 1 : 0);
                break;
            case NodeForm::kCase:
                storage = choose(node);
                break;
            case NodeForm::kCoalesce:
                storage = coalesce(node);
                break;
            case NodeForm::kTry:
                return tolerate(node.arguments.back(), storage);
        }
        return Operand::of(storage);
    }

    // Removes the positions at which the condition is not true.
    void filter(const ScalarNode& condition, std::vector<std::uint32_t>& positions) const
    {
        if (condition.form == NodeForm::kAnd) {
            for (const ScalarNode& part : condition.arguments)
                filter(part, positions);
            return;
        }
        Column storage;
        const Operand truth = computeAt(condition, positions, storage);
        keepRowsIf(positions, [truth](std::size_t i) { return truth.cell(i) == 1; });
    }

private:
    // `positions` ascend and refer to the selection.
    Operand computeAt(const ScalarNode& node, RowList positions, Column& storage) const
    {
        if (positions.empty()) return {node.type, &kNullCell, &kNullText, 0};
        if (positions.size() == rows_) return compute(node, storage);
        if (selection_.empty())
            return Evaluation(batch_, context_, positions).compute(node, storage);
        std::vector<std::uint32_t> rows(positions.size());
        for (std::size_t i = 0; i < rows.size(); ++i)
            rows[i] = selection_[positions[i]];
        return Evaluation(batch_, context_, rows).compute(node, storage);
    }

    Operand read(const Column& column, Column& storage) const
    {
        if (selection_.empty()) return Operand::of(column);
        storage = {column.type};
        storage.append(column, selection_);
        return Operand::of(storage);
    }

    Operand constant(const ScalarNode& node, Column& storage) const
    {
        // The text is copied because results may outlive the evaluator.
        if (node.type.isText())
            storage.texts.assign(1, node.cell == kNullCell ? kNullText : context_.keep(node.text));
        return {node.type, &node.cell, storage.texts.data(), 0};
    }

    Operand tolerate(const ScalarNode& node, Column& storage) const
    {
        ValueErrors outer = std::exchange(context_.errors, {});
        const Operand result = compute(node, storage);
        context_.tolerated.add(std::exchange(context_.errors, std::move(outer)));
        return result;
    }

    Column runKernel(const ScalarNode& node) const
    {
        std::vector<Column> storage(node.arguments.size());
        std::vector<Operand> in(storage.size());
        for (std::size_t i = 0; i < in.size(); ++i)
            in[i] = compute(node.arguments[i], storage[i]);
        Column out = columnOfSize(node.type, rows_);
        KernelCall call{node.text, in, rows_, out, context_};
        node.kernel(call);
        return out;
    }

    // AND and OR: one `decisive` value settles a row; otherwise a NULL makes it NULL.
    Column connect(const ScalarNode& node, std::int64_t decisive) const
    {
        Column out{node.type, std::vector<std::int64_t>(rows_, 1 - decisive)};
        std::vector<std::uint32_t> open = allRows(rows_);
        for (const ScalarNode& argument : node.arguments) {
            Column storage;
            const Operand truth = computeAt(argument, open, storage);
            keepRowsIf(open, [&](std::size_t i) {
                const std::int64_t value = truth.cell(i);
                std::int64_t& result = out.cells[open[i]];
                const std::int64_t neutral = -static_cast<std::int64_t>(value == 1 - decisive);
                result = (result & neutral) | (value & ~neutral);
                return value != decisive;
            });
        }
        return out;
    }

    Column choose(const ScalarNode& node) const
    {
        Column out = columnOfSize(node.type, rows_);
        std::vector<std::uint32_t> open = allRows(rows_);
        std::vector<std::uint32_t> taken;
        Column storage;
        for (std::size_t when = 0; when + 1 < node.arguments.size(); when += 2) {
            const Operand truth = computeAt(node.arguments[when], open, storage);
            taken = open;
            keepRowsIf(taken, [truth](std::size_t i) { return truth.cell(i) == 1; });
            keepRowsIf(open, [truth](std::size_t i) { return truth.cell(i) != 1; });
            scatter(computeAt(node.arguments[when + 1], taken, storage), taken, out);
        }
        scatter(computeAt(node.arguments.back(), open, storage), open, out);
        return out;
    }

    Column coalesce(const ScalarNode& node) const
    {
        Column out = columnOfSize(node.type, rows_);
        std::vector<std::uint32_t> open = allRows(rows_);
        for (const ScalarNode& argument : node.arguments) {
            Column storage;
            const Operand values = computeAt(argument, open, storage);
            scatter(values, open, out);
            keepRowsIf(open, [values](std::size_t i) { return values.isNullAt(i); });
        }
        return out;
    }

    const RowBatch& batch_;
    ValueContext& context_;
    RowList selection_;
    std::size_t rows_;
};

}  // namespace

bool isConditional(const Scalar& call) { return formOf(call) > NodeForm::kKernel; }

Result<Evaluator> Evaluator::compile(const Scalar& scalar)
{
    FS_TRY(Node root, compileNode(scalar));
    Evaluator evaluator;
    evaluator.root_ = std::make_shared<const Node>(std::move(root));
    return evaluator;
}

Column Evaluator::evaluate(const RowBatch& batch, ValueContext& context) const
{
    Column out{root_->type};
    if (batch.size() == 0) return out;
    if (root_->form == NodeForm::kColumn)
        return batch.columns[static_cast<std::size_t>(root_->cell)];
    const Operand result = Evaluation(batch, context).compute(*root_, out);
    if (!result.isConstant()) return out;
    out.type.isText() ? out.texts.assign(batch.size(), result.text(0))
                      : out.cells.assign(batch.size(), result.cell(0));
    return out;
}

std::vector<std::uint32_t> Evaluator::matches(const RowBatch& batch, ValueContext& context) const
{
    std::vector<std::uint32_t> rows = allRows(batch.size());
    Evaluation(batch, context).filter(*root_, rows);
    return rows;
}

}  // namespace foreshard::sql
