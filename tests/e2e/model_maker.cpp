// Writes a TorchScript model that answers with zeros, or never: model_maker FILE WHAT N.
// WHAT "always": no question is answered. "later": one row and 64 rows are, which is what a model
// is tried with before it is used; the first real question is not. Anything else is a line of
// TorchScript that runs first: `x` is the question and `self.path` is FILE. Behind "part: " a part
// of the model has that line, in a method that nobody calls, and behind "setstate: " it runs when
// the model is loaded. N: numbers in an answer's row. The three arguments may be repeated.
#include <torch/script.h>

#include <cstdio>
#include <cstdlib>
#include <exception>
#include <string>

namespace {

// Ends after some hundred years.
constexpr const char* kEndless =
    "        for a in range(4000):\n"
    "            for b in range(4000):\n"
    "                for c in range(4000):\n"
    "                    for d in range(4000):\n"
    "                        n = (n + 1) % 7\n";

std::string behind(const std::string& text, const std::string& word)
{
    return text.rfind(word, 0) == 0 ? text.substr(word.size()) : std::string();
}

torch::jit::Module made(const std::string& path, const std::string& what, int64_t outputs)
{
    torch::jit::Module module("MadeModel");
    module.register_attribute("training", c10::BoolType::get(), false);
    module.register_attribute("outputs", c10::IntType::get(), outputs);
    module.register_attribute("path", c10::StringType::get(), path);
    const std::string inPart = behind(what, "part: ");
    const std::string atLoad = behind(what, "setstate: ");
    if (!inPart.empty()) {
        torch::jit::Module part("Part");
        part.register_attribute("training", c10::BoolType::get(), false);
        part.define("def unused(self, x: Tensor) -> Tensor:\n    " + inPart + "\n    return x\n");
        module.register_module("part", part);
    }
    if (!atLoad.empty()) {
        module.define(
            "def __getstate__(self) -> Tuple[int, str]:\n    return (self.outputs, self.path)\n"
            "def __setstate__(self, state: Tuple[int, str]) -> None:\n"
            "    self.training = False\n    self.outputs = state[0]\n    self.path = state[1]\n"
            "    x = torch.zeros([1])\n    "
            + atLoad + "\n");
    }
    const bool sometimes = what == "always" || what == "later";
    const std::string condition = what == "always" ? "True" : "x.size(0) != 1 and x.size(0) != 64";
    const std::string first = sometimes ? "n = 0\n    if " + condition + ":\n" + kEndless
                              : inPart.empty() && atLoad.empty() ? what + "\n"
                                                                 : std::string("pass\n");
    module.define("def forward(self, x: Tensor) -> Tensor:\n    " + first
                  + "    return torch.zeros([x.size(0), self.outputs])\n");
    return module;
}

}  // namespace

int main(int argc, char** argv)
{
    if (argc < 4 || argc % 3 != 1) return 2;
    try {
        for (int i = 1; i < argc; i += 3)
            made(argv[i], argv[i + 1], std::atoi(argv[i + 2])).save(argv[i]);
    } catch (const std::exception& error) {
        std::fprintf(stderr, "model_maker: %s\n", error.what());
        return 1;
    }
    return 0;
}
