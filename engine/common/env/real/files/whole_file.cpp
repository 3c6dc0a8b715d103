#include "engine/common/env/real/files/whole_file.h"

#include <sys/stat.h>
#include <unistd.h>
#include <utility>

namespace foreshard {

namespace {

// A device or a pipe is written as it is: a file must not take its place.
bool isPlain(const std::string& path)
{
    struct stat info = {};
    return stat(path.c_str(), &info) != 0 || S_ISREG(info.st_mode);
}

}  // namespace

WholeFile::WholeFile(std::string what, std::string path, const std::string& choice)
    : what_(std::move(what)),
      choice_(choice.empty() ? "--" + what_ : choice),
      path_(std::move(path)),
      unfinished_(isPlain(path_) ? path_ + ".unfinished" : path_)
{
    file_ = std::fopen(unfinished_.c_str(), "wb");
}

WholeFile::~WholeFile()
{
    if (file_ == nullptr) return;
    std::fclose(file_);
    if (unfinished_ != path_) std::remove(unfinished_.c_str());
}

Error WholeFile::failed() const
{
    return {Errc::kIo, "write the " + what_ + " " + path_
                           + ": the folder is missing, full or read-only: choose another "
                           + choice_};
}

Status WholeFile::write(BytesView bytes)
{
    if (file_ == nullptr || std::fwrite(bytes.data(), 1, bytes.size(), file_) != bytes.size())
        return failed();
    return {};
}

Status WholeFile::finish()
{
    if (file_ == nullptr) return failed();
    const bool plain = unfinished_ != path_;
    const bool durable = std::fflush(file_) == 0 && (!plain || fsync(fileno(file_)) == 0);
    const bool closed = std::fclose(std::exchange(file_, nullptr)) == 0;
    if (!plain) return durable && closed ? Status{} : Status{failed()};
    if (durable && closed && std::rename(unfinished_.c_str(), path_.c_str()) == 0) return {};
    std::remove(unfinished_.c_str());
    return failed();
}

}  // namespace foreshard
