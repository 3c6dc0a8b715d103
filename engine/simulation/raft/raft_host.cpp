#include "engine/simulation/raft/raft_host.h"

#include "engine/common/base/check.h"
#include "engine/common/base/overloaded.h"
#include "engine/common/base/split_mix.h"

#include <algorithm>
#include <cstring>
#include <utility>

namespace foreshard {
namespace {

template <class T>
void put(Bytes& out, T value)
{
    out.append(reinterpret_cast<const char*>(&value), sizeof value);
}

template <class T>
T get(BytesView& in)
{
    T value{};
    FS_CHECK(in.size() >= sizeof value);
    std::memcpy(&value, in.data(), sizeof value);
    in.remove_prefix(sizeof value);
    return value;
}

}  // namespace

Bytes ClientCommand::encode() const
{
    Bytes out;
    put(out, client);
    put(out, number);
    return out;
}

ClientCommand ClientCommand::decode(BytesView bytes)
{
    ClientCommand command;
    command.client = get<std::uint32_t>(bytes);
    command.number = get<std::uint64_t>(bytes);
    return command;
}

void ClientLedger::apply(const RaftEntry& entry)
{
    FS_CHECK(entry.place.index == index + 1);
    index = entry.place.index;
    chain = SplitMix64(chain ^ (entry.place.term << 8U) ^ entry.what.index()).next();
    const auto* bytes = std::get_if<SharedBytes>(&entry.what);
    if (bytes == nullptr) return;
    const ClientCommand command = ClientCommand::decode(*bytes);
    chain = SplitMix64(chain ^ command.number ^ (std::uint64_t{command.client} << 40U)).next();
    std::uint64_t& last = done[command.client];
    last = std::max(last, command.number);
}

Bytes ClientLedger::encode() const
{
    Bytes out;
    put(out, index);
    put(out, chain);
    for (const auto& [client, number] : done) {
        put(out, client);
        put(out, number);
    }
    return out;
}

ClientLedger ClientLedger::decode(BytesView bytes)
{
    ClientLedger ledger;
    if (bytes.empty()) return ledger;
    ledger.index = get<LogIndex>(bytes);
    ledger.chain = get<std::uint64_t>(bytes);
    while (!bytes.empty()) {
        const auto client = get<std::uint32_t>(bytes);
        ledger.done[client] = get<std::uint64_t>(bytes);
    }
    return ledger;
}

RaftHost::RaftHost(Instant now, RaftCore::Options options, RaftMembers members,
                   std::size_t snapshotPart)
    : options_(options),
      snapshotPart_(snapshotPart),
      files_{{}, RaftLog({}, std::move(members)), {}, {}}
{
    restart(now);
}

RaftEffects RaftHost::take(RaftEffects effects)
{
    RaftEffects rest;
    for (RaftEffect& effect : effects) {
        std::visit(Overloaded{[&](SendToMember& send) {
                                  if (auto* part = std::get_if<SnapshotPart>(&send.message.body))
                                      fillPart(*part);
                                  rest.emplace_back(std::move(send));
                              },
                              [&](Apply& apply) {
                                  for (const RaftEntry& entry : apply.entries)
                                      ledger_.apply(entry);
                                  rest.emplace_back(std::move(apply));
                              },
                              [&](KeepSnapshotPart& keep) {
                                  if (keep.part.position == 0) arriving_.clear();
                                  arriving_ += BytesView(keep.part.data);
                                  if (keep.part.end) ledger_ = ClientLedger::decode(arriving_);
                                  pending_.emplace_back(std::move(keep));
                              },
                              [&](KeepVote& keep) { pending_.emplace_back(keep); },
                              [&](KeepEntries& keep) { pending_.emplace_back(std::move(keep)); },
                              [&](ReadReady& ready) { rest.emplace_back(ready); },
                              [&](RoleChange& change) { rest.emplace_back(change); }},
                   effect);
    }
    return rest;
}

void RaftHost::fillPart(SnapshotPart& part) const
{
    const BytesView whole = files_.snapshot;
    const std::size_t position = std::min<std::size_t>(part.position, whole.size());
    part.data = Bytes(whole.substr(position, snapshotPart_));
    part.end = position + part.data.size() == whole.size();
}

void RaftHost::finishWrite(Instant now, RaftEffects& effects)
{
    const Write done = std::move(pending_.front());
    pending_.pop_front();
    write(done);
    if (const auto* own = std::get_if<OwnSnapshot>(&done)) {
        core_->dropThrough(own->last.index);
        return;
    }
    core_->persisted(now, ++finished_, effects);
}

void RaftHost::write(const Write& write)
{
    std::visit(Overloaded{[this](const KeepVote& keep) { files_.vote = keep.vote; },
                          [this](const KeepEntries& keep) {
                              files_.log.cutFrom(keep.entries.front().place.index);
                              for (const RaftEntry& entry : keep.entries)
                                  files_.log.append(entry);
                          },
                          [this](const KeepSnapshotPart& keep) {
                              if (keep.part.position == 0) files_.arriving.clear();
                              files_.arriving += BytesView(keep.part.data);
                              if (!keep.part.end) return;
                              files_.snapshot = std::move(files_.arriving);
                              files_.log = RaftLog(keep.part.last, keep.part.members);
                          },
                          [this](const OwnSnapshot& own) {
                              // A leader's snapshot may have overtaken it.
                              if (own.last.index <= files_.log.base().index) return;
                              files_.log.dropThrough(own.last.index);
                              files_.snapshot = own.data;
                          }},
               write);
}

void RaftHost::makeSnapshot()
{
    const RaftLog& log = core_->self().log;
    const LogIndex index = core_->applied();
    if (index <= log.base().index) return;
    pending_.emplace_back(
        OwnSnapshot{{index, log.termAt(index).value()}, log.membersAt(index), ledger_.encode()});
}

void RaftHost::crash(std::size_t survive)
{
    for (std::size_t i = 0; i < std::min(survive, pending_.size()); ++i)
        write(pending_[i]);
    pending_.clear();
    core_.reset();
}

void RaftHost::restart(Instant now)
{
    RaftCore::Kept kept{
        files_.vote, files_.log.base(), files_.log.membersAt(files_.log.base().index), {}};
    if (files_.log.last().index > files_.log.base().index)
        kept.entries = files_.log.from(files_.log.base().index + 1, ~std::size_t{0});
    finished_ = 0;
    arriving_.clear();
    ledger_ = ClientLedger::decode(files_.snapshot);
    core_.emplace(now, options_, std::move(kept));
}

}  // namespace foreshard
