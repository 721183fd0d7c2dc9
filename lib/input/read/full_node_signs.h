// Reads what `kubectl stowage check` needs to find the side effects of full nodes. Pure.
#pragma once

#include "input/read/object_texts.h"
#include "snapshot/input_report.h"

namespace stowage::input {

// Looks at DaemonSets, Events of either API, and Pods. Ignores other kinds.
void noteFullNodeSigns(const ObjectText& object, snapshot::FullNodeSigns& signs);

}  // namespace stowage::input
