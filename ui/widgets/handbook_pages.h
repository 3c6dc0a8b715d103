#pragma once
// The pages of the manual that are embedded in the console, and the links between them. No widgets.
#include <QString>
#include <QUrl>

#include <optional>
#include <vector>

namespace foreshard::ui {

// A section of the console guide, or a whole page of the manual.
struct Chapter {
    QString title;
    QString markdown;    // includes the title
    QString file = {};   // the path in the source tree, against which links are resolved
    QString group = {};  // the heading in the manual's index; empty for the console guide
};

// Splits a guide at its headings of the first and second level.
std::vector<Chapter> chaptersOf(const QString& markdown);

// The console guide in the console's language, then the embedded pages in the order of
// docs/README.md. Those are in English.
std::vector<Chapter> readHandbook();

// The anchor that GitHub generates for a heading.
QString headingAnchor(const QString& heading);

// The index of the chapter that a link in `from` points to, unless the target is not embedded.
std::optional<std::size_t> linkedChapter(const std::vector<Chapter>& chapters, const Chapter& from,
                                         const QUrl& link);

}  // namespace foreshard::ui
