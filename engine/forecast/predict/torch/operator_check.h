#pragma once
// Says whether a TorchScript model keeps to what a forecast needs. A model is a program, and one
// that writes files, prints or loops for ever is none of ours, wherever it would run. This check
// does not replace the cage (engine/common/env/real/cage.h): a model of allowed operators can still
// take all the time and memory there is.
#include <cstddef>
#include <string>

namespace torch::jit {
struct Module;
}

namespace foreshard {

// Both give the reason to refuse the model, which names the operator; empty: there is none.

// Before the file is loaded, which can already run code of the model: its __setstate__. May throw
// what LibTorch throws, when the file is no model.
std::string refusalOfFile(const char* model, std::size_t bytes);
// All functions of the model and its parts, with every block in them, called or not.
std::string refusalOf(const torch::jit::Module& module);

}  // namespace foreshard
