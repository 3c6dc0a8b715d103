#pragma once
// A folder of `foreshard keys new`: the CURVE key of one process or person, and the allow-list of
// those it talks to over tcp (FORMAT.md). Any thread; every call reads the files.
#include "engine/common/base/bytes.h"
#include "engine/common/model/peer_key.h"

#include <string>
#include <vector>

namespace foreshard {

struct CurvePair {
    Bytes secret;  // both kCurveKeyBytes long
    Bytes open;
};
CurvePair newCurvePair();

struct AllowList {
    std::vector<PeerKey> peers;  // no key and no name twice
    Status damage;               // of the first line that cannot be used; it admits nobody
};

struct KeyFolder {
    std::string path;

    std::string secretFile() const { return path + "/curve.key"; }
    std::string publicFile() const { return path + "/curve.pub"; }
    std::string allowFile() const { return path + "/allowed"; }

    // kInvalid: there is none, or others may read it.
    Result<CurvePair> ownKey() const;
    // Empty when there is no file. kInvalid: others may write to it.
    Result<AllowList> allowed() const;
};

}  // namespace foreshard
