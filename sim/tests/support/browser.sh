#!/bin/sh
# Stands in for a browser: writes its argument into the file `url` of the current folder.
echo "$1" > url
