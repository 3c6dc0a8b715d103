#pragma once
// Qt gives a screen reader a label's accessible name in the place of its text: "Term", and never
// which. With this it is "Term: 3", and costs nothing while nobody listens.
namespace foreshard::ui {

// May be called again and again.
void installNamedLabels();

}  // namespace foreshard::ui
