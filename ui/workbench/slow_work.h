#pragma once
// workAside() for work that may wait for a server. It does not take the pool's threads from others.
#include "ui/bridge/work_aside.h"

namespace foreshard::ui {

// `work` takes no argument and returns a T or a Result<T>.
template <class T, class Function, class Done>
void slowWork(QObject* context, Function work, Done done)
{
    const Work<T> released = [work = std::move(work),
                              pool = QThreadPool::globalInstance()](const WorkWatch&) {
        pool->releaseThread();
        Result<T> result = work();
        pool->reserveThread();
        return result;
    };
    workAside(context, released, std::move(done));
}

}  // namespace foreshard::ui
