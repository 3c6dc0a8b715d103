#include "engine/connectors/repository/jetstream_store.h"

#include "engine/common/base/piece_reader.h"
#include "engine/common/base/sha256.h"
#include "engine/connectors/broker/nats/jetstream_api.h"
#include "engine/connectors/broker/nats/jetstream_trial.h"
#include "engine/connectors/broker/nats/shared_nats.h"
#include "engine/common/wire/little_endian.h"

#include <thread>
#include <utility>

namespace foreshard {
namespace {

// Half of what a server takes unless it is told otherwise.
constexpr std::uint64_t kChunkBytesMax = 512U << 10U;
// For the head of a manifest and its message headers.
constexpr std::uint64_t kChunkHeadroom = 256;
constexpr std::uint64_t kReservedBytesMax = 1U << 30U;  // the size may be damaged
constexpr Nanos kDirectPause = 10min;
constexpr std::size_t kManifestHeadBytes = 8 + kSha256Bytes;

using jetstream::payloadOf;

Error damaged(const std::string& name)
{
    return {Errc::kCorrupt, "the object " + name
                                + " differs from what was written: the servers have lost or "
                                  "changed a part of it: check their disks"};
}

std::string objectStreamOf(const BrokerAddress& address, const std::string& cluster)
{
    return streamSettingsOf(address).streamPrefixOr("FORESHARD") + "_CK_" + cluster;
}

std::string objectSubjectsOf(const BrokerAddress& address, const std::string& cluster)
{
    return streamSettingsOf(address).prefixOr("foreshard") + ".ck." + cluster + '.';
}

class JetStreamStore final : public ObjectStore {
public:
    JetStreamStore(std::shared_ptr<SharedNats> nats, const std::string& cluster,
                   const std::atomic<bool>& ending)
        : nats_(std::move(nats)),
          stream_(objectStreamOf(nats_->address(), cluster)),
          prefix_(objectSubjectsOf(nats_->address(), cluster)),
          ending_(ending)
    {
    }

    Status put(const std::string& name, const Pieces& data) override
    {
        FS_TRY_STATUS(publishObject(name, data));
        return jetstream::syncStream(link_->connection(), nats_->address(), stream_)
            .during("write to the stream " + stream_);
    }

    Result<Bytes> get(const std::string& name) override
    {
        FS_TRY(const NatsMessage manifest, readManifest(name));
        if (!manifest) return noSuchObject(name + " in the stream " + stream_);
        NumberReader head(payloadOf(manifest));
        const auto size = head.take<std::uint64_t>();
        const BytesView hash = head.takeBytes(kSha256Bytes);
        if (!head.ok()) return damaged(name);
        const BytesView tail = payloadOf(manifest).substr(kManifestHeadBytes);
        const auto assemble = [&](bool direct) -> Result<Bytes> {
            Bytes data;
            data.reserve(std::min(size, kReservedBytesMax));
            for (std::uint64_t k = 0; data.size() + tail.size() < size; ++k) {
                const std::string subject = chunkOf(name, k);
                FS_TRY(const NatsMessage chunk,
                       direct ? fromAnyServer(subject) : surelyLast(subject));
                if (!chunk) return damaged(name);
                data += payloadOf(chunk);
            }
            data += tail;
            if (data.size() != size || Sha256().add(data).digest() != hash) return damaged(name);
            return data;
        };
        // Only the leader's word counts as damage.
        if (size > tail.size() && readsDirectly()) {
            if (Result<Bytes> data = assemble(true); data.ok()) return data;
        }
        return assemble(false);
    }

    Result<std::vector<std::string>> list() override
    {
        FS_TRY_STATUS(connect());
        const std::string filter = prefix_ + "*.>";
        jsOptions options;
        jsOptions_Init(&options);
        options.Stream.Info.SubjectsFilter = filter.c_str();
        JetStreamInfo info;
        const natsStatus status = leaderStreamInfo(info, js(), stream_, &options, &code_);
        if (status != NATS_OK) return failed("list", status);
        std::vector<std::string> names;
        const jsStreamStateSubjects* subjects = info->State.Subjects;
        for (int i = 0; subjects != nullptr && i < subjects->Count; ++i) {
            const std::string_view subject = subjects->List[i].Subject;
            const std::size_t end = subject.rfind('.');
            if (subject.starts_with(prefix_) && end > prefix_.size())
                names.emplace_back(subject.substr(prefix_.size(), end - prefix_.size()));
        }
        return names;
    }

    // The manifest first: what is left in between is no object.
    Status remove(const std::string& name) override
    {
        FS_TRY(NatsMessage manifest, readDirectly(manifestOf(name)));
        if (!manifest) {
            FS_TRY(manifest, last(manifestOf(name)));
        }
        if (manifest) {
            FS_TRY_STATUS(erase(manifest));
            const auto size = NumberReader(payloadOf(manifest)).take<std::uint64_t>();
            if (kManifestHeadBytes + size == payloadOf(manifest).size()) return {};  // no chunks
        }
        FS_TRY_STATUS(removeChunksDirectly(name));
        for (;;) {
            FS_TRY(const NatsMessage chunk, last(prefix_ + name + ".*"));
            if (!chunk) return {};
            FS_TRY_STATUS(erase(chunk));
        }
    }

private:
    std::string manifestOf(const std::string& name) const { return prefix_ + name + ".m"; }
    std::string chunkOf(const std::string& name, std::uint64_t k) const
    {
        return prefix_ + name + "." + std::to_string(k);
    }
    jsCtx* js() const { return link_->jetStream(); }

    Status publishObject(const std::string& name, const Pieces& data)
    {
        const bool again = std::exchange(lastPut_, name) == name;
        const std::uint64_t size = sizeOf(data);
        Bytes manifest;
        appendNumber(manifest, size);
        manifest += Sha256().addAll(data).digest();
        // A refused compare-and-swap is where the replicas of old servers begin to differ.
        if (again) {
            FS_TRY(const NatsMessage there, last(manifestOf(name)));
            if (there && payloadOf(there).starts_with(manifest)) return {};
        }
        FS_TRY(const std::uint64_t chunkBytes, chunkSize());
        PieceReader reader(data);
        Bytes chunk(size < chunkBytes ? 0 : chunkBytes, '\0');
        for (std::uint64_t k = 0; k < size / chunkBytes; ++k) {
            reader.read(chunk.data(), chunk.size());
            FS_TRY_STATUS(publish(chunkOf(name, k), chunk, false));
        }
        manifest.resize(kManifestHeadBytes + size % chunkBytes);
        reader.read(manifest.data() + kManifestHeadBytes, size % chunkBytes);
        FS_TRY(const bool first, publish(manifestOf(name), manifest, true));
        if (first) return {};
        FS_TRY(const NatsMessage there, last(manifestOf(name)));
        if (there && payloadOf(there) == manifest) return {};
        // The name is this content's alone, so what is there is damaged.
        if (there) FS_TRY_STATUS(erase(there));
        return damaged(name);
    }

    bool readsDirectly() const
    {
        return allowsDirect_ && std::chrono::steady_clock::now() >= directAgain_;
    }

    // With one replica, any server is the leader. Null: ask the leader.
    Result<NatsMessage> readDirectly(const std::string& subject)
    {
        FS_TRY_STATUS(connect());
        if (hasOneReplica_ && readsDirectly()) {
            if (Result<NatsMessage> direct = fromAnyServer(subject); direct.ok()) return direct;
        }
        return NatsMessage();
    }

    // A small object is all in its manifest.
    Result<NatsMessage> readManifest(const std::string& name)
    {
        FS_TRY(NatsMessage direct, readDirectly(manifestOf(name)));
        if (direct) return direct;
        return surelyLast(manifestOf(name));
    }

    // last() would make the server encode each chunk, which delays all its other streams. With one
    // replica, any server is the leader.
    Status removeChunksDirectly(const std::string& name)
    {
        for (std::uint64_t k = 0; hasOneReplica_ && readsDirectly(); ++k) {
            const Result<NatsMessage> chunk = fromAnyServer(chunkOf(name, k));
            if (!chunk.ok()) break;
            FS_TRY_STATUS(erase(*chunk));
            paceRemovals();
        }
        return {};
    }

    // Freeing many blocks at once stalls the server's disk. A lasting backlog has priority.
    void paceRemovals()
    {
        constexpr Nanos kPause = 25ms;
        constexpr Nanos kBacklogEndsAfter = 5s;
        constexpr std::uint64_t kPacedChunksMax = 1024;
        const auto now = std::chrono::steady_clock::now();
        if (now - std::exchange(removals_.last, now) > kBacklogEndsAfter) removals_.count = 0;
        if (++removals_.count <= kPacedChunksMax) std::this_thread::sleep_for(kPause);
    }

    // The next call may connect anew, perhaps to another server.
    Error failed(const std::string& what, natsStatus status)
    {
        const std::string reason = natsReason(status);
        link_->failed();
        streamKnown_ = false;
        elections_.failed();
        return {
            Errc::kUnavailable,
            what + " the stream " + stream_ + ": " + reason
                + ": check that most of the servers are running, with JetStream and free space"};
    }

    Status connect()
    {
        if (ending_) return Error{Errc::kUnavailable, "the program is exiting"};
        code_ = {};
        FS_TRY(const std::shared_ptr<NatsLink> link, nats_->link());
        if (std::exchange(link_, link) != link) streamKnown_ = false;
        if (streamKnown_) return {};
        JetStreamInfo info;
        const jetstream::StreamSpec spec{.name = stream_,
                                         .subjects = prefix_ + ">",
                                         .keepPerSubject = 1,
                                         .allowDirect = true,
                                         .settings = streamSettingsOf(nats_->address())};
        const natsStatus status = jetstream::ensureStream(info, js(), spec, elections_);
        if (status != NATS_OK) return failed("open", status);
        streamKnown_ = true;
        allowsDirect_ = info->Config != nullptr && info->Config->AllowDirect;
        hasOneReplica_ = info->Config != nullptr && info->Config->Replicas <= 1;
        return {};
    }

    Result<std::uint64_t> chunkSize()
    {
        FS_TRY_STATUS(connect());
        const auto payloadMax =
            static_cast<std::uint64_t>(natsConnection_GetMaxPayload(link_->connection()));
        return std::min(kChunkBytesMax, std::max(payloadMax, 2 * kChunkHeadroom) - kChunkHeadroom);
    }

    // False: it was to be the first of its subject, and is not.
    Result<bool> publish(const std::string& subject, BytesView payload, bool asFirst)
    {
        FS_TRY_STATUS(connect());
        jsPubOptions options;
        jsPubOptions_Init(&options);
        options.ExpectNoMessage = asFirst;
        const natsStatus status = js_Publish(nullptr, js(), subject.c_str(), payload.data(),
                                             static_cast<int>(payload.size()), &options, &code_);
        if (status == NATS_OK) link_->succeeded();
        if (status == NATS_OK || code_ == JSStreamWrongLastSequenceErr) return status == NATS_OK;
        return failed("write to", status);
    }

    // Only the stream's leader answers. Null: it has none.
    Result<NatsMessage> last(const std::string& subject)
    {
        FS_TRY_STATUS(connect());
        NatsMessage message;
        const natsStatus status =
            js_GetLastMsg(Into(message), js(), stream_.c_str(), subject.c_str(), nullptr, &code_);
        if (status == NATS_OK || code_ == JSNoMessageFoundErr) return message;
        return failed("read", status);
    }

    // Many times as fast as last(), whose reply is base64 in JSON. The server may be out of date.
    Result<NatsMessage> fromAnyServer(const std::string& subject)
    {
        jsDirectGetMsgOptions wanted;
        jsDirectGetMsgOptions_Init(&wanted);
        wanted.LastBySubject = subject.c_str();
        NatsMessage message;
        const natsStatus status =
            js_DirectGetMsg(Into(message), js(), stream_.c_str(), nullptr, &wanted);
        // A login without the permission gets no reply.
        if (status == NATS_TIMEOUT) directAgain_ = std::chrono::steady_clock::now() + kDirectPause;
        if (status == NATS_OK && !ending_) return message;
        return Error{Errc::kUnavailable, natsReason(status)};
    }

    // A new leader may not have applied all that its predecessor has acknowledged. Once it has
    // acknowledged something itself, it has.
    Result<NatsMessage> surelyLast(const std::string& subject)
    {
        FS_TRY(NatsMessage message, last(subject));
        if (message) return message;
        FS_TRY_STATUS(publish(prefix_ + "probe", "?", false));
        return last(subject);
    }

    // By the sequence that a reader sees: that of an acknowledgement may be another message's. Not
    // by a purge of the subject: servers before 2.9.18 replay that wrongly when they start.
    Status erase(const NatsMessage& message)
    {
        const natsStatus status = js_DeleteMsg(js(), stream_.c_str(),
                                               natsMsg_GetSequence(message.get()), nullptr, &code_);
        return status == NATS_OK ? Status{} : failed("remove from", status);
    }

    const std::shared_ptr<SharedNats> nats_;
    const std::string stream_;
    const std::string prefix_;  // of all subjects
    const std::atomic<bool>& ending_;
    std::shared_ptr<NatsLink> link_;
    bool streamKnown_ = false;  // and had a leader
    bool allowsDirect_ = false;
    bool hasOneReplica_ = false;
    std::chrono::steady_clock::time_point directAgain_;
    ElectionWatch elections_;
    jsErrCode code_{};  // of the last request
    std::string lastPut_;
    struct {
        std::chrono::steady_clock::time_point last;
        std::uint64_t count = 0;
    } removals_;
};

}  // namespace

Result<MakeStore> jetStreamStore(BrokerAddress address, const std::string& cluster)
{
    FS_TRY(address, withSettingsFile(std::move(address)));
    FS_TRY_STATUS(natsOptionsFor(address));
    const auto nats = std::make_shared<SharedNats>(std::move(address));
    return MakeStore([nats, cluster](const std::atomic<bool>& ending) {
        return std::make_unique<JetStreamStore>(nats, cluster, ending);
    });
}

Status deleteJetStreamStore(BrokerAddress address, const std::string& cluster)
{
    FS_TRY(address, withSettingsFile(std::move(address)));
    FS_TRY(const NatsClient client, connectNats(address));
    return jetstream::deleteStream(client, objectStreamOf(address, cluster));
}

Status tryJetStreamStore(BrokerAddress address, const std::string& cluster, std::uint64_t streams)
{
    FS_TRY(address, withSettingsFile(std::move(address)));
    const std::string name = cluster + "-trial";
    FS_TRY_STATUS(tryJetStream(
        address, {objectStreamOf(address, name), objectSubjectsOf(address, name) + 'm', streams}));
    return {};
}

}  // namespace foreshard
