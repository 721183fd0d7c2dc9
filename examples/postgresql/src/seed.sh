#!/bin/sh
# Makes this member the primary of a group that has none, even if another volume may have newer data.
exec python3 /recipe/start.py seed
