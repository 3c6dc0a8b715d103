#pragma once
// The file etcd.mark of a member (FORMAT.md).
#include "engine/cluster/etcd/etcd_layout.h"
#include "engine/common/env/env.h"
#include "engine/common/model/data_directory.h"

namespace foreshard {

inline std::string etcdMarkPath(const DataDirectory& data) { return data.at("etcd.mark"); }

// All zero when there is none.
inline Result<EtcdSpan> readEtcdMark(Disk& disk, const DataDirectory& data)
{
    const std::string path = etcdMarkPath(data);
    const Result<Bytes> bytes = disk.readWhole(path);
    if (!bytes.ok() && bytes.error().code == Errc::kNotFound) return EtcdSpan{};
    if (!bytes.ok()) return bytes.error();
    const Result<EtcdSpans> spans = decodeEtcdSpans(*bytes);
    if (spans.ok()) return spans->front();
    return Error{spans.error().code,
                 path + ": " + spans.error().message + ": replace this member with a new one"};
}

}  // namespace foreshard
