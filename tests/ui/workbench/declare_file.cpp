// declare_file PATH reads a file as a double-click in the workbench would. It prints the table and
// any doubts to standard error, and the watermark's delay and the first rows to standard output.
#include "app/console/workbench/local_sql.h"

#include <QFileInfo>
#include <QTemporaryDir>

#include <iostream>

namespace foreshard {
namespace {

Status printFile(const QFileInfo& file)
{
    const QTemporaryDir root;
    const auto sql = makeSqlService(root.path());
    FS_TRY(const auto table, sql->declare({file.absoluteFilePath().toStdString()}, {}));
    std::cerr << table.statement << '\n';
    for (const std::string& doubt : table.doubts)
        std::cerr << doubt << '\n';
    const auto prepared = sql->prepare(table.statement + "SELECT * FROM " + table.name, {});
    if (prepared.problem) return Error{Errc::kInvalid, prepared.problem->message};
    FS_TRY(const ui::QueryRows rows, prepared.query(ui::QueryRows::kShownMax));
    std::cout << "delay: " << table.survey.delayMs << " ms\n";
    for (const std::vector<std::string>& row : rows.outputs->front().rows.rows)
        for (const std::string& cell : row)
            std::cout << cell << (&cell == &row.back() ? '\n' : '|');
    return rows.rejected == 0 ? Status() : Error{Errc::kInvalid, rows.firstReject};
}

}  // namespace
}  // namespace foreshard

int main(int count, char** arguments)
{
    using namespace foreshard;
    const Status done = count == 2 ? printFile(QFileInfo(QString::fromLocal8Bit(arguments[1])))
                                   : Error{Errc::kInvalid, "usage: declare_file PATH"};
    if (!done.ok()) std::cerr << done.error().message << '\n';
    return done.ok() ? 0 : 1;
}
