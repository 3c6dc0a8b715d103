#pragma once
// The messages of producers, described: describe.h.
#include "engine/common/model/producer_messages.h"
#include "engine/common/wire/describe_model.h"

namespace foreshard {

FS_MESSAGE(Produce)
{
    FS_FIELD(producer, Producer);
    FS_FIELD(n, N);
    FS_FIELD(oldest, Oldest);
    FS_DETAIL(lines, Lines);
}

FS_MESSAGE(Produced)
{
    FS_FIELD(producer, Producer);
    FS_FIELD(n, N);
    FS_FAILURE(failure, Failure);
    FS_DETAIL(credit, Credit);
}

}  // namespace foreshard
