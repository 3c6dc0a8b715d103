#pragma once
// WrittenFile is an Input that can tell whether another program is still writing it. An Input that
// is not one may always grow.

namespace foreshard {

class WrittenFile {
public:
    virtual ~WrittenFile() = default;
    // It has not changed for seconds, and no program seems to have it open for writing.
    virtual bool isAbandoned() = 0;
};

}  // namespace foreshard
