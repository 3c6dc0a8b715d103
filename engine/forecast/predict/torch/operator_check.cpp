#include "engine/forecast/predict/torch/operator_check.h"

#include <torch/csrc/jit/api/function_impl.h>
#include <torch/script.h>

#include <algorithm>
#include <caffe2/serialize/inline_container.h>
#include <set>
#include <sstream>
#include <string_view>

namespace foreshard {
namespace {

using torch::jit::Node;
using torch::jit::Value;

constexpr int64_t kTurnsMax = 4096;  // of a loop whose end is a number

// What LibTorch's compiler makes of names, tuples, lists and branches.
const std::set<std::string_view> kPrim = {
    "Constant",    "GetAttr",       "ListConstruct",
    "ListUnpack",  "TupleIndex",    "TupleConstruct",
    "TupleUnpack", "TupleSlice",    "If",
    "Loop",        "CallMethod",    "CallFunction",
    "NumToTensor", "Uninitialized", "RaiseException",
    "min",         "max",           "unchecked_cast",
    "dtype",       "device",        "unchecked_unwrap_optional"};

// Of each the changing form (relu_), too.
const std::set<std::string_view> kAten = {
    // arithmetic
    "abs", "add", "ceil", "clamp", "clamp_max", "clamp_min", "cumsum", "div", "exp", "expm1",
    "floor", "floordiv", "log", "log1p", "max", "maximum", "mean", "min", "minimum", "mul", "neg",
    "norm", "pow", "prod", "reciprocal", "remainder", "round", "rsqrt", "rsub", "sqrt", "square",
    "std", "sub", "sum", "trunc", "var",
    // comparisons and plain numbers
    "__and__", "__is__", "__isnot__", "__not__", "__or__", "Bool", "Float", "FloatImplicit", "Int",
    "IntImplicit", "eq", "ge", "gt", "isfinite", "isnan", "le", "logical_and", "logical_not",
    "logical_or", "lt", "masked_fill", "ne", "where",
    // layers
    "addmm", "addmv", "avg_pool1d", "baddbmm", "batch_norm", "bmm", "conv1d", "dot", "dropout",
    "einsum", "embedding", "group_norm", "gru", "gru_cell", "layer_norm", "linear", "lstm",
    "lstm_cell", "matmul", "max_pool1d", "mm", "mv", "rnn_relu", "rnn_tanh",
    // activations
    "elu", "gelu", "hardsigmoid", "hardswish", "hardtanh", "leaky_relu", "log_sigmoid",
    "log_softmax", "mish", "prelu", "relu", "relu6", "selu", "sigmoid", "silu", "softmax",
    "softplus", "tanh",
    // shapes and order
    "__getitem__", "__range_length", "append", "argsort", "cat", "chunk", "clone",
    "constant_pad_nd", "contiguous", "detach", "dim", "expand", "expand_as", "flatten", "flip",
    "gather", "index", "index_select", "len", "narrow", "numel", "pad", "permute", "repeat",
    "reshape", "roll", "select", "size", "slice", "sort", "split", "squeeze", "stack", "t", "to",
    "topk", "transpose", "type_as", "unbind", "unflatten", "unsqueeze", "view",
    // new tensors, and the words of an exception
    "arange", "format", "full", "full_like", "ones", "ones_like", "scalar_tensor", "tensor",
    "zeros", "zeros_like"};

bool isAllowed(c10::Symbol kind)
{
    std::string_view name = kind.toUnqualString();
    if (kind.is_prim()) return kPrim.count(name) > 0;
    if (!kind.is_aten()) return false;
    if (kAten.count(name) > 0) return true;
    const bool changing = name.size() > 1 && name.back() == '_';
    return changing && kAten.count(name.substr(0, name.size() - 1)) > 0;
}

// Does `value` follow from small numbers and the size of what is there?
bool isSmall(const Value* value)
{
    if (const auto number = torch::jit::toIValue(value))
        return !number->isInt() || (number->toInt() >= -kTurnsMax && number->toInt() <= kTurnsMax);
    static const std::set<std::string_view> kSizes = {"aten::size", "aten::len"};
    static const std::set<std::string_view> kSums = {"aten::__getitem__", "aten::__range_length",
                                                     "aten::floordiv", "aten::sub", "prim::min"};
    const Node* node = value->node();
    const std::string_view kind = node->kind().toQualString();
    if (kSizes.count(kind) > 0) return true;
    return kSums.count(kind) > 0
           && std::all_of(node->inputs().begin(), node->inputs().end(), isSmall);
}

// LibTorch's own classes have methods that are no TorchScript; an interface hides which one it is.
bool callsScript(const Node& node)
{
    const c10::TypePtr type = node.input(0)->type();
    if (const auto function = type->cast<c10::FunctionType>())
        return function->function()->isGraphFunction();
    const auto owner = type->cast<c10::ClassType>();
    const auto* method = owner ? owner->findMethod(node.s(c10::attr::name)) : nullptr;
    return method != nullptr && method->isGraphFunction();
}

std::string refusalOfBlock(const torch::jit::Block& block)
{
    for (const Node* node : block.nodes()) {
        const std::string name = node->kind().toQualString();
        if (!isAllowed(node->kind()))
            return "it uses " + name + ", which is not allowed in a forecast model";
        if (node->kind() == c10::prim::Loop && !isSmall(node->input(0)))
            return "it has an unbounded loop (" + name + ")";
        const bool calls =
            node->kind() == c10::prim::CallMethod || node->kind() == c10::prim::CallFunction;
        if (calls && !callsScript(*node))
            return "it calls code that is not TorchScript (" + name
                   + "), which is not allowed in a forecast model";
        for (const torch::jit::Block* inner : node->blocks())
            if (std::string refusal = refusalOfBlock(*inner); !refusal.empty()) return refusal;
    }
    return {};
}

}  // namespace

std::string refusalOfFile(const char* model, std::size_t bytes)
{
    std::istringstream stream(std::string(model, bytes));
    caffe2::serialize::PyTorchStreamReader reader(&stream);
    for (const std::string& record : reader.getAllRecords()) {
        const auto [data, size] = reader.getRecord(record);
        const std::string_view text(static_cast<const char*>(data.get()), size);
        if (text.find("__setstate__") != std::string_view::npos)
            return "it has a __setstate__, which would run before it can be checked";
    }
    return {};
}

std::string refusalOf(const torch::jit::Module& module)
{
    for (torch::jit::Function* function : module._ivalue()->compilation_unit()->get_functions()) {
        if (!function->isGraphFunction()) return "it has a function that is not TorchScript";
        const auto graph = torch::jit::toGraphFunction(*function).graph();
        if (std::string refusal = refusalOfBlock(*graph->block()); !refusal.empty()) return refusal;
    }
    return {};
}

}  // namespace foreshard
