#include "ui/window/status/status_message_bar.h"

#include "ui/models/event_feed_model.h"
#include "ui/theme/icons.h"
#include "ui/theme/theme.h"

#include <QApplication>
#include <QClipboard>
#include <QHBoxLayout>
#include <QKeyEvent>
#include <QLabel>
#include <QPushButton>
#include <QShortcut>
#include <QStyle>
#include <QToolButton>

#include <algorithm>
#include <chrono>

namespace foreshard::ui {
namespace {

constexpr std::chrono::milliseconds kNewsShown{6000};
constexpr std::size_t kWaitingMax = 16;
constexpr int kLines = 2;
constexpr int kAround = 5;
// An Enter that was meant for what was there before the question does not answer it.
constexpr int kDeafMs = 300;

}  // namespace

StatusMessageBar::StatusMessageBar(const Theme& theme, QWidget* parent)
    : QFrame(parent), theme_(theme)
{
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(space::kBetweenCards, 0, 6, 0);
    row->setSpacing(space::kInCard);
    text_ = new QLabel(this);
    text_->setTextFormat(Qt::PlainText);
    text_->setWordWrap(true);
    text_->setTextInteractionFlags(Qt::TextSelectableByMouse);
    text_->setMinimumWidth(1);
    row->addWidget(text_, 1);
    earlier_ = new QPushButton(tr("Earlier error"), this);
    row->addWidget(earlier_, 0, Qt::AlignVCenter);
    connect(earlier_, &QPushButton::clicked, this, [this] {
        if (errorWaits()) messages_.front().beforeProposal = false;
        showNext();
    });
    verb_ = new QPushButton(this);
    keep_ = new QPushButton(tr("Cancel"), this);
    keep_->setToolTip(tr("Esc"));
    copy_ = new QPushButton(tr("Copy details"), this);
    close_ = new QToolButton(this);
    close_->setToolTip(tr("Dismiss"));
    close_->setAccessibleName(tr("Dismiss"));
    for (QWidget* button : {static_cast<QWidget*>(verb_), static_cast<QWidget*>(keep_),
                            static_cast<QWidget*>(copy_), static_cast<QWidget*>(close_)})
        row->addWidget(button, 0, Qt::AlignVCenter);
    connect(verb_, &QPushButton::clicked, this, &StatusMessageBar::perform);
    connect(keep_, &QPushButton::clicked, this, &StatusMessageBar::dismiss);
    connect(close_, &QToolButton::clicked, this, &StatusMessageBar::dismiss);
    connect(copy_, &QPushButton::clicked, this, [this] {
        if (!messages_.empty()) QApplication::clipboard()->setText(messages_.front().details);
    });
    leave_ = new QShortcut(Qt::Key_Escape, this);
    connect(leave_, &QShortcut::activated, this, &StatusMessageBar::dismiss);
    timer_.setSingleShot(true);
    connect(&timer_, &QTimer::timeout, this, &StatusMessageBar::dismiss);
    applyTheme();
    showNext();
}

void StatusMessageBar::applyTheme()
{
    close_->setIcon(icon(QStringLiteral("close"), theme_));
    fitText();
}

void StatusMessageBar::show(const QString& text, const QString& role)
{
    if (whole_ != text) {
        whole_ = text;
        setAccessibleName(text);
        layout()->activate();  // the buttons may have changed
        fitText();
    }
    if (property("role").toString() == role) return;
    setProperty("role", role);
    for (QWidget* widget : {static_cast<QWidget*>(this), static_cast<QWidget*>(text_)}) {
        widget->style()->unpolish(widget);
        widget->style()->polish(widget);
    }
}

// A question is shown whole. Other texts get two lines, and the rest is in the tool tip.
void StatusMessageBar::fitText()
{
    const QFontMetrics metrics(text_->font());
    const QRect room(0, 0, text_->width(), 1'000'000);
    const auto fits = [&](const QString& text) {
        return metrics.boundingRect(room, Qt::TextWordWrap, text).height()
               < (kLines + 1) * metrics.height();
    };
    QString shown = whole_;
    const int needed = asking() ? metrics.boundingRect(room, Qt::TextWordWrap, shown).height() : 0;
    setFixedHeight(std::max(needed, kLines * QFontMetrics(theme_.body()).lineSpacing())
                   + 2 * kAround);
    if (!asking() && !fits(shown)) {
        qsizetype low = 0;
        qsizetype high = shown.size();
        while (low + 1 < high) {
            const qsizetype middle = (low + high) / 2;
            (fits(whole_.left(middle) + QChar(0x2026)) ? low : high) = middle;
        }
        shown = whole_.left(low) + QChar(0x2026);
    }
    text_->setText(shown);
    text_->setToolTip(shown == whole_ ? QString() : tipCell(whole_));
}

void StatusMessageBar::resizeEvent(QResizeEvent* event)
{
    QFrame::resizeEvent(event);
    layout()->activate();
    fitText();
}

void StatusMessageBar::say(Message message)
{
    // Old news gives way; an error comes back until it is dismissed.
    if (!messages_.empty() && messages_.front().details.isEmpty()) messages_.pop_front();
    timer_.stop();
    messages_.push_front(std::move(message));
    if (messages_.size() > kWaitingMax) messages_.pop_back();
    showNext();
}

void StatusMessageBar::showError(const QString& what, const QString& details)
{
    say({what, details.isEmpty() ? what : details});
}

void StatusMessageBar::forget()
{
    messages_.clear();
    dismiss();
}

void StatusMessageBar::forgetMessages()
{
    messages_.clear();
    timer_.stop();
    showNext();
}

void StatusMessageBar::withdraw(const QString& text)
{
    std::erase_if(messages_, [&text](const Message& one) {
        return !one.details.isEmpty() && one.text.startsWith(text);
    });
    showNext();
}

void StatusMessageBar::showNews(const QString& text) { say({text, {}}); }

void StatusMessageBar::ask(std::function<QString()> question, const QString& verb,
                           std::function<void()> act)
{
    if (!asking()) focusBefore_ = QApplication::focusWidget();
    timer_.stop();  // that of the news would dismiss the question
    question_ = std::move(question);
    act_ = std::move(act);
    verb_->setText(verb);
    showNext();
    verb_->setFocus();
    sinceAsked_.start();
}

void StatusMessageBar::setStanding(Standing standing)
{
    if (standing.proposal != 0 && standing.proposal != standing_.proposal) {
        for (Message& message : messages_)
            message.beforeProposal = !message.details.isEmpty();
    }
    standing_ = std::move(standing);
    showNext();
}

void StatusMessageBar::refresh()
{
    if (asking()) showNext();
}

bool StatusMessageBar::errorWaits() const
{
    return standing_.proposal != 0 && !messages_.empty() && messages_.front().beforeProposal;
}

void StatusMessageBar::showNext()
{
    const bool ask = asking();
    const bool message = !ask && !messages_.empty() && !errorWaits();
    const bool error = message && !messages_.front().details.isEmpty();
    const bool stands = !ask && !message && !standing_.text.isEmpty();
    if (!ask && !message && !standing_.verb.isEmpty()) verb_->setText(standing_.verb);
    const QString danger = ask ? QStringLiteral("danger") : QString();
    if (verb_->property("role").toString() != danger) {
        verb_->setProperty("role", danger);
        verb_->style()->unpolish(verb_);
        verb_->style()->polish(verb_);
    }
    verb_->setToolTip(ask ? tr("Enter") : QString());
    verb_->setVisible(ask || (stands && !standing_.verb.isEmpty()));
    earlier_->setVisible(!ask && errorWaits());
    keep_->setVisible(ask);
    copy_->setVisible(error);
    close_->setVisible(message);
    leave_->setEnabled(ask);
    if (ask) return show(question_(), QStringLiteral("error"));
    if (message) {
        if (error) timer_.stop();
        if (!error && !timer_.isActive()) timer_.start(kNewsShown);
        return show(messages_.front().text,
                    error ? QStringLiteral("error") : QStringLiteral("message"));
    }
    if (stands)
        return show(standing_.text,
                    standing_.failed ? QStringLiteral("error") : QStringLiteral("message"));
    show({}, QStringLiteral("quiet"));
}

void StatusMessageBar::keyPressEvent(QKeyEvent* event)
{
    const bool enter = event->key() == Qt::Key_Return || event->key() == Qt::Key_Enter;
    if (!enter || !asking()) return QFrame::keyPressEvent(event);
    if (event->isAutoRepeat() || sinceAsked_.elapsed() < kDeafMs) return;
    keep_->hasFocus() ? dismiss() : perform();
}

void StatusMessageBar::perform()
{
    const auto act = asking() ? act_ : standing_.act;
    if (asking()) dismiss();
    if (act) act();
}

void StatusMessageBar::dismiss()
{
    timer_.stop();
    if (asking()) {
        question_ = {};
        act_ = {};
        if (focusBefore_) focusBefore_->setFocus();
    } else if (!messages_.empty()) {
        messages_.pop_front();
    }
    showNext();
}

}  // namespace foreshard::ui
