#pragma once
// The description (describe.h) of every struct in foreshard.capnp, from describe_schema.py.
#include "engine/common/wire/described_types.h"
#include "engine/common/wire/generated_descriptions.h"
