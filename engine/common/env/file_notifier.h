#pragma once
// A FileTree may also be a FileNotifier, whose readers need not poll often for appended data.
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace foreshard {

class FileNotifier {
public:
    class Watch {
    public:
        virtual ~Watch() = default;
    };

    virtual ~FileNotifier() = default;
    // Each path is a file, a folder or a pattern. `notice` runs on another thread after changes,
    // until the watch is destroyed. It is a hint: a network file system may omit it. Null: a path
    // cannot be watched.
    virtual std::unique_ptr<Watch> watch(std::vector<std::string> paths,
                                         std::function<void()> notice) = 0;
};

}  // namespace foreshard
