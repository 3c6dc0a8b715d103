// A plug-in as UserCode. The dynamic loader knows real files only, so this goes past env.h.
#include "engine/common/base/hex.h"
#include "engine/common/base/sha256.h"
#include "engine/common/model/plain_text.h"
#include "engine/query/operator/user_code.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <dlfcn.h>
#include <fcntl.h>
#include <filesystem>
#include <stdexcept>
#include <sys/stat.h>
#include <unistd.h>

namespace foreshard {
namespace {

constexpr off_t kLibraryBytesMax = 256 << 20;

Error refusal(const std::string& why) { return {Errc::kInvalid, printable(why)}; }

Error buildIt(const std::string& why)
{
    return refusal(
        why
        + ": build it with cc -O2 -shared -fPIC -o FILE.so FILE.c, adding -l for its dependencies");
}

Error unreadable(int number)
{
    return refusal("the library cannot be read (" + std::generic_category().message(number)
                   + "): check the path, or restore the file");
}

Error lacks(const std::string& function)
{
    return refusal("the library has no function " + function
                   + ": define it as foreshard/plugin.h declares it");
}

Result<std::string> canonicalPath(const std::string& path)
{
    std::error_code error;
    std::string canonical = std::filesystem::canonical(path, error);
    if (error) return unreadable(error.value());
    return canonical;
}

// Stays open, so that what is loaded is what was checked, whatever becomes of its path.
class LibraryFile {
public:
    LibraryFile() = default;
    ~LibraryFile()
    {
        if (fd_ >= 0) ::close(fd_);
    }
    LibraryFile(const LibraryFile&) = delete;
    LibraryFile& operator=(const LibraryFile&) = delete;

    Status open(const std::string& path);
    const std::string& hash() const { return hash_; }
    Result<std::string> nameForLoader() const;

private:
    Status read(std::size_t size);

    int fd_ = -1;
    std::string hash_;
};

Status LibraryFile::open(const std::string& path)
{
    FS_TRY(const std::string canonical, canonicalPath(path));
    if (canonical != path)
        return refusal("its path is not canonical and resolves to " + canonical
                       + ": put the library itself at its original path");
    fd_ = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);
    struct stat facts = {};
    if (fd_ < 0 || ::fstat(fd_, &facts) != 0) return unreadable(errno);
    if (!S_ISREG(facts.st_mode) || facts.st_size > kLibraryBytesMax)
        return buildIt("it is not a regular file of up to 256 MiB");
    if (facts.st_uid != 0 && facts.st_uid != ::geteuid())
        return refusal(
            "the library belongs to another user and would run with your privileges: run as that "
            "user, or make root its owner");
    if ((facts.st_mode & (S_IWGRP | S_IWOTH)) != 0)
        return refusal("the library is writable by others: chmod go-w " + path);
    return read(static_cast<std::size_t>(facts.st_size));
}

Status LibraryFile::read(std::size_t size)
{
    Bytes bytes(size, '\0');
    for (std::size_t at = 0; at < size;) {
        const ssize_t got = ::read(fd_, bytes.data() + at, size - at);
        if (got <= 0) return unreadable(got < 0 ? errno : EIO);
        at += static_cast<std::size_t>(got);
    }
    if (!bytes.starts_with("\177ELF")) return buildIt("it is not a shared library");
    // Loading runs a library's constructors: not those of any that happens to be installed.
    if (bytes.find("foreshard_abi") == Bytes::npos) return lacks("foreshard_abi");
    hash_ = toHex(Sha256().add(bytes).digest());
    return {};
}

// The loader answers a name that it knows with the library that it has, and descriptors are used
// again: so the name spells the hash, in steps that lead nowhere. A debugger can follow it, too.
Result<std::string> LibraryFile::nameForLoader() const
{
    FS_TRY(std::string name, canonicalPath("/proc/self/fd").during("/proc/self/fd"));
    for (const char digit : hash_)
        name += digit % 2 == 0 ? "/." : "/";
    return name + '/' + std::to_string(fd_);
}

std::string orEmpty(const char* text) { return text == nullptr ? "" : text; }

// One beyond the limit is enough for UserShape::check() to say so.
template <class T>
std::span<const T> listOf(const T* first, std::size_t count, std::size_t most)
{
    return {first, first == nullptr ? 0 : std::min(count, most + 1)};
}

// exit() would end the program as if all were done. It destroys the objects of its thread first:
// there it is made a crash, which counts against the record.
class NoExit {
public:
    NoExit() { ofThread().inside = true; }
    ~NoExit() { ofThread().inside = false; }

private:
    struct Watch {
        ~Watch()
        {
            if (inside) std::abort();
        }
        bool inside = false;
    };
    static Watch& ofThread()
    {
        thread_local Watch watch;
        return watch;
    }
};

class PluginCode final : public UserCode {
public:
    ~PluginCode() override
    {
        if (self_.destroy != nullptr) self_.destroy(self_.context);
        if (library_ != nullptr) dlclose(library_);
    }

    Status load(const OperatorPlan& plan);
    const UserShape& shape() const override { return shape_; }
    void apply(UserCall& call) const override
    {
        const NoExit noExit;
        call.view().context = self_.context;
        if (const char* failure = apply_(&call.view()))
            throw std::runtime_error(printable(failure));
        call.commit();
    }

private:
    template <class Function>
    Status find(const char* name, Function*& function) const
    {
        function = reinterpret_cast<Function*>(dlsym(library_, name));
        return function == nullptr ? Status{lacks(name)} : Status{};
    }
    Status describe();

    LibraryFile file_;
    void* library_ = nullptr;
    std::string config_;  // the plug-in may point into it
    ForeshardOperator self_{};
    decltype(foreshard_apply)* apply_ = nullptr;
    UserShape shape_;
};

Status PluginCode::load(const OperatorPlan& plan)
{
    FS_TRY_STATUS(file_.open(plan.file));
    if (file_.hash() != plan.code)
        return refusal(
            "the library has changed since the stream began: restore the one with the SHA-256 "
            + plan.code);
    FS_TRY(const std::string name, file_.nameForLoader());
    library_ = dlopen(name.c_str(), RTLD_NOW | RTLD_LOCAL);
    if (library_ == nullptr) {
        std::string why = orEmpty(dlerror());
        if (why.starts_with(name + ": ")) why.erase(0, name.size() + 2);
        return buildIt("the library cannot be loaded (" + why + ")");
    }
    decltype(foreshard_abi)* abi = nullptr;
    FS_TRY_STATUS(find("foreshard_abi", abi));
    if (abi() != FORESHARD_ABI)
        return refusal("the library has ABI version " + std::to_string(abi())
                       + ", but this program needs version " + std::to_string(FORESHARD_ABI)
                       + ": rebuild it with this program's foreshard/plugin.h");
    FS_TRY_STATUS(find("foreshard_apply", apply_));
    config_ = plan.config;
    return describe();
}

Status PluginCode::describe()
{
    decltype(foreshard_describe)* ask = nullptr;
    FS_TRY_STATUS(find("foreshard_describe", ask));
    try {
        const NoExit noExit;
        ForeshardOperator self{};
        if (const char* why = ask(config_.c_str(), &self))
            return refusal(std::string("the plug-in failed to start: ") + why);
        self_ = self;
    } catch (const std::exception& exception) {
        return refusal(std::string("the plug-in threw at startup: ") + exception.what());
    }
    for (const auto& column : listOf(self_.columns, self_.column_count, FORESHARD_COLUMNS_MAX)) {
        if (column.type > FORESHARD_TEXT)
            return refusal("column " + orEmpty(column.name)
                           + " has an unknown type: use FORESHARD_NUMBER or FORESHARD_TEXT");
        shape_.columns.push_back({orEmpty(column.name), column.type == FORESHARD_TEXT,
                                  column.number, orEmpty(column.text)});
    }
    for (const char* field : listOf(self_.numbers, self_.number_count, FORESHARD_FIELDS_MAX))
        shape_.numbers.push_back(orEmpty(field));
    for (const char* field : listOf(self_.texts, self_.text_count, FORESHARD_FIELDS_MAX))
        shape_.texts.push_back(orEmpty(field));
    return shape_.check();
}

}  // namespace

Status identifyPlugin(OperatorPlan& plan)
{
    FS_TRY(plan.file, canonicalPath(plan.file));
    if (plan.file.find('?') != std::string::npos)
        return refusal("there is a question mark in " + plan.file + ": put the library elsewhere");
    LibraryFile file;
    FS_TRY_STATUS(file.open(plan.file));
    plan.code = file.hash();
    return {};
}

Result<std::unique_ptr<UserCode>> loadPlugin(const OperatorPlan& plan)
{
    auto code = std::make_unique<PluginCode>();
    FS_TRY_STATUS(code->load(plan));
    return {std::move(code)};
}

}  // namespace foreshard
