#pragma once
// DataDirectory names what an engine keeps below the directory that `run --data` was given. It
// knows names only: what is in the files their own formats say (docs/internals/modules.md).
#include "engine/common/base/ids.h"

#include <string>
#include <string_view>
#include <type_traits>

namespace foreshard {

// The newest format of stored data, which this program writes.
inline constexpr std::uint32_t kDataFormat = 6;
inline constexpr std::size_t kSinksMax = 64;  // of one data directory

class DataDirectory {
public:
    // As with other paths, any text is one.
    template <class Path>
    requires std::is_convertible_v<const Path&, std::string_view>
    // NOLINTNEXTLINE(google-explicit-constructor)
    DataDirectory(const Path& path) : before_(std::string(std::string_view(path)) + "/")
    {
    }
    // Whose paths are names below any data directory: the seal and the control log keep those.
    static DataDirectory names() { return {}; }

    std::string path() const { return before_.substr(0, before_.size() - 1); }
    // Of what the seal or the control log names.
    std::string at(std::string_view name) const { return before_ + std::string(name); }

    // Journals.
    std::string controlLog() const { return at("control"); }
    std::string replication() const { return at("raft"); }  // of the control log, with others
    // Of the control log's members beside the first, whose data directory is this one.
    std::string members() const { return at("member"); }
    std::string member(std::uint32_t id) const { return members() + "/" + std::to_string(id); }
    // How many members there are, in digits, when the others are processes of their own.
    std::string membersElsewhere() const { return at("stream.members"); }
    // Of such a member's own directory: which one it is, in digits.
    std::string memberNumber() const { return at("member.number"); }
    std::string boxes() const { return at("box"); }  // a journal for each
    std::string box(BoxId id) const { return boxes() + "/" + std::to_string(id.value); }
    std::string checkpoints() const { return at("checkpoint"); }  // a journal for each node
    std::string checkpoints(NodeId node) const
    {
        return checkpoints() + "/" + std::to_string(node.value);
    }

    std::string formatStamp() const { return at("FORMAT"); }
    std::string schema() const { return at("stream.schema"); }
    std::string sourcePrefix() const { return at("source.prefix"); }
    std::string sourceFingerprint() const { return at("source.fingerprint"); }

    std::string sinkBinding() const { return at("stream.sink"); }
    // Slot 0 is sinkBinding(). REQUIRES: slot < kSinksMax.
    std::string sinkBinding(std::size_t slot) const
    {
        return sinkBinding() + (slot == 0 ? "" : "." + std::to_string(slot));
    }
    std::string streamNumbers() const { return at("stream.numbers"); }
    std::string sinkSecret() const { return at("stream.secret"); }
    std::string pairedSink() const { return at("stream.paired"); }

    // What is known of records on which the operator fails.
    std::string deadLetters() const { return at("deadletter"); }
    std::string suspects() const { return deadLetters() + "/suspects"; }
    std::string witness() const { return deadLetters() + "/witness"; }

    std::string history() const { return at("history.sqlite"); }
    std::string incidents() const { return at("incidents"); }
    std::string lock() const { return at("LOCK"); }        // held by the engine that runs here
    std::string seal() const { return at("SEAL"); }        // while none runs; the last ended well
    std::string reserve() const { return at("reserve"); }  // room for the control log

private:
    DataDirectory() = default;

    std::string before_;  // every name
};

}  // namespace foreshard
