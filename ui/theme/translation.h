#pragma once
// The console's texts in another language than English, from resources/translations. A text is
// translated once, wherever it is shown: contexts are not told apart. The context "engine" has
// the engine's fixed words, and the wording of its codes (coded_texts.h).
#include <QHash>
#include <QStringList>
#include <QTranslator>

class QXmlStreamReader;

namespace foreshard::ui {

class TextTranslator final : public QTranslator {
public:
    // `path`: a file in Qt's TS format.
    explicit TextTranslator(const QString& path, QObject* parent = nullptr);

    bool isEmpty() const override { return texts_.isEmpty(); }
    QString translate(const char* context, const char* source, const char* comment = nullptr,
                      int n = -1) const override;

private:
    void readMessage(QXmlStreamReader& xml);

    QHash<QString, QStringList> texts_;  // by source and comment; two when it has a plural
};

struct Language {
    const char* code;
    const char* name;  // in itself
};
inline constexpr Language kLanguages[] = {{"en", "English"}, {"de", "Deutsch"}};

// The code of the first of these ("de-AT", "en_US") that the console has; English if it has none.
QString languageFor(const QStringList& wanted);

// Texts and numbers from now on: call it before the first widget is made.
void speak(const QString& code);

}  // namespace foreshard::ui
