#pragma once
// Converts between Arrow's arrays and ParquetColumn. Any thread.
#include "engine/connectors/parquet/parquet_library.h"

#include <arrow/type_fwd.h>

namespace foreshard {

// Its texts point into `array`.
ParquetColumn columnOfArray(const std::string& name, const arrow::Array& array);

std::shared_ptr<arrow::DataType> arrowTypeOf(const ParquetColumn& column);
// Of the rows [first, end). Throws Arrow's exceptions.
std::shared_ptr<arrow::Array> arrayOfColumn(const ParquetColumn& column, std::size_t first,
                                            std::size_t end);

}  // namespace foreshard
