#pragma once
// SqlHighlighter colours keywords, literals and comments with the theme's colours.
#include "ui/theme/theme.h"

#include <QSyntaxHighlighter>

namespace foreshard::ui {

class SqlHighlighter final : public QSyntaxHighlighter {
public:
    SqlHighlighter(const Theme& theme, QTextDocument* document);

protected:
    void highlightBlock(const QString& text) override;

private:
    const Theme& theme_;
};

}  // namespace foreshard::ui
