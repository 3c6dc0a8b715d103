#pragma once
// The line beside the drawer's tabs for errors, news, questions and what holds for a while; never a
// dialog. Its height is fixed unless a question needs more lines, so views stay put. A question
// goes before all else and stays until it is answered; what comes meanwhile waits. Remote text is
// plain text.
#include <QElapsedTimer>
#include <QFrame>
#include <QPointer>
#include <QTimer>

#include <deque>
#include <functional>

class QLabel;
class QPushButton;
class QShortcut;
class QToolButton;

namespace foreshard::ui {

class Theme;

class StatusMessageBar final : public QFrame {
    Q_OBJECT

public:
    // What holds for the time being: shown while there is nothing newer to say.
    struct Standing {
        QString text;
        bool failed = false;
        QString verb = {};  // of the button; empty: none
        std::function<void()> act = {};
        std::uint64_t proposal = 0;  // a new one goes before the errors that are already there
    };

    explicit StatusMessageBar(const Theme& theme, QWidget* parent = nullptr);

    // Stays until dismissed. `details` is what "Copy details" puts on the clipboard.
    void showError(const QString& what, const QString& details);
    // Goes by itself after a few seconds.
    void showNews(const QString& text);
    // What was said or asked of a state that is over.
    void forget();
    // The same, but an open question stays.
    void forgetMessages();
    // Removes the errors that begin with `text`.
    void withdraw(const QString& text);
    // Stays until answered: Enter does it, Esc leaves all as it is. `question` is asked again at
    // each refresh(), so that its figures are those of now.
    void ask(std::function<QString()> question, const QString& verb, std::function<void()> act);
    // Empty text: nothing holds.
    void setStanding(Standing standing);
    void refresh();

    bool asking() const { return static_cast<bool>(question_); }
    QString text() const { return whole_; }
    void applyTheme();

protected:
    void keyPressEvent(QKeyEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;

private:
    struct Message {
        QString text;
        QString details;  // of an error; empty: news
        bool beforeProposal = false;
    };

    void say(Message message);
    bool errorWaits() const;
    void showNext();
    void show(const QString& text, const QString& role);
    void fitText();
    void dismiss();
    void perform();

    const Theme& theme_;
    QLabel* text_ = nullptr;
    QPushButton* copy_ = nullptr;
    QPushButton* earlier_ = nullptr;
    QPushButton* verb_ = nullptr;
    QPushButton* keep_ = nullptr;
    QToolButton* close_ = nullptr;
    QShortcut* leave_ = nullptr;  // Esc, wherever the focus is
    QTimer timer_;
    QString whole_;
    std::deque<Message> messages_;  // the first one is shown
    Standing standing_;
    std::function<QString()> question_;
    std::function<void()> act_;
    QElapsedTimer sinceAsked_;
    QPointer<QWidget> focusBefore_;
};

}  // namespace foreshard::ui
