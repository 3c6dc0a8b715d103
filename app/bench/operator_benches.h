#pragma once
// `bench operators`: the operators that go by event time, and their like.
#include "app/bench/bench_context.h"

namespace foreshard {

// Each beside the same loop without an engine.
Status benchEachOperator(Bench& bench);
// What open windows and waiting records of a join take, beside what the handbook says.
Status benchOperatorMemory(Bench& bench);
// The latency of records while 100,000 windows close, and while none does.
Status benchClosing(Bench& bench);

}  // namespace foreshard
