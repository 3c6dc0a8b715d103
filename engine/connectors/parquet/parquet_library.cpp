#include "engine/connectors/parquet/parquet_library.h"

#include "engine/common/env/module_entry.h"

namespace foreshard {

Result<const ParquetLibrary*> parquetLibrary()
{
    static const Result<const ParquetLibrary*> kLibrary =
        loadModuleEntry<ParquetLibrary>("libforeshard_parquet.so", "foreshardParquetLibrary2");
    if (kLibrary.ok()) return kLibrary;
    return kLibrary.error()
        .during("Parquet needs an optional module, which cannot be loaded")
        .withAdvice("install the package foreshard-parquet, or run `./dev parquet` in a checkout");
}

}  // namespace foreshard
